//go:build !linux

package resources

// ownCPUs returns none, because nodes run only on Linux.
func ownCPUs() CPUs { return nil }
