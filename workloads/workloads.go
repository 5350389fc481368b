// Package workloads implements the workloads of a run: what clients ask of the store and what they expect of it. Each
// workload has its own file.
//
// A workload is a stream of operations and the checks of their record. It never keeps time,
// connects or records.
package workloads
