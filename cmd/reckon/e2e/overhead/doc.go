// Package overhead measures what reckon itself costs. BenchmarkOverhead sends the same load to the
// same three etcd processes twice: on plain loopback, by a few lines around etcd's client library,
// and in a run of bin/reckon. Both sides take turns, and /proc says which process used the
// CPUs. BenchmarkScale measures runs of growing size, and memory over a long load;
// BenchmarkRecords judges long records; BenchmarkShards measures a matrix in shards;
// BenchmarkGrowth gives commands ten times their input.
//
// The package has nothing but tests. make bench-overhead, make bench-scale, make bench-shards and make bench-growth
// run it, and write the tables into docs/studies/performance.md.
package overhead
