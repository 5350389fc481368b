// Package workloads implements the workloads of a run: what clients ask of the store and what they expect of it. Each
// workload has its own file. Those of the optional tools are in app, kube and data/filetree, and use the exported
// names.
//
// A workload is a stream of operations and the checks of their record. It never keeps time,
// connects or records.
package workloads
