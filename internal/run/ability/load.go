package ability

// LoadVersion counts the corrections that changed which operations a seed gives. Version 1 made the key distribution
// latest count writes instead of arrivals. Version 2 gave every watching client a stream that starts now.
const LoadVersion = 2

// VersionedLoad is a workload that can still generate the operations of earlier releases, with which their records are
// compared.
type VersionedLoad interface {
	UseLoadVersion(version int)
}
