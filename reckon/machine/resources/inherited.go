package resources

import (
	"slices"
	"strings"
)

// The code in inherited*.go finds what a run takes over from its machine although that can change the result:
// environment variables, the size of TCP's buffers, and a CPU quota.

// The keys under which a run's description of its machine has these settings. A key is absent if there is no value.
const (
	EnvironmentKey = "environment"
	SendBufferKey  = "tcp_send_buffer" // in bytes
	// NetemSendBufferKey replaces SendBufferKey if the run took netem. It is absent if both are equal.
	NetemSendBufferKey = "tcp_send_buffer_with_netem"
	QuotaKey           = "cpu_quota" // in cores; the samples of the machine's noise have it too
)

// The lab gives its machine this name, and its runs this environment. Collecting garbage a quarter as often saves a
// tenth of the time, because the CPU is emulated.
const (
	LabName        = "lab"
	LabEnvironment = "GOGC=400"
)

// tuningPrefixes match the variables that change how Go's runtime, gRPC or etcd's failpoints behave. ETCD_* is not
// among them, because etcd's members do not inherit those.
var tuningPrefixes = []string{"GOGC=", "GOMAXPROCS=", "GOMEMLIMIT=", "GODEBUG=", "GOFAIL_", "GRPC_GO_"}

// Environment returns those of the NAME=VALUE pairs that can change a result, sorted.
func Environment(environ []string) (tuning []string) {
	for _, v := range environ {
		matches := func(prefix string) bool { return strings.HasPrefix(v, prefix) }
		if _, value, _ := strings.Cut(v, "="); value != "" && slices.ContainsFunc(tuningPrefixes, matches) {
			tuning = append(tuning, v)
		}
	}
	slices.Sort(tuning)
	return tuning
}
