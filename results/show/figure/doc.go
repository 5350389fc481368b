// Package figure draws a run: its overview, latency and throughput over time, who led, who could reach whom, the
// distribution of latencies, how long disks took to flush, the passes of Kibishii's workers, the machine's noise, and the
// evidence of a violated check. All returns every figure that the history has something to show
// for, drawn with package canvas. Its files have these names:
//
//	overview                 the whole run on one time axis
//	latency, throughput      each over time
//	cdf                      the distribution of latency
//	passes                   the outcomes of Kibishii's passes, and of the final verify
//	streams, watchers        watch streams and leases, and how late events arrived
//	kubernetes               the components of a Kubernetes control plane
//	application              the leased keys and watches of an application
//	lanes                    leaders, terms and faults by node
//	hearing, hearing-later   the network
//	traffic                  what the links delivered, their rate limits, and a TCP backlog
//	flushes                  how long each node's log took to flush, by etcd's metrics
//	noise                    the machine's noise beside lag and lateness
//	wrong-bytes              where damaged files of the workload filetree are wrong
//	evidence-N               the operations that prove check N invalid
//
// Where most operations went unanswered, the median is left out, and the p99 is drawn only if it is unusually high.
package figure
