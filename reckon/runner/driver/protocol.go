// Package driver is the load driver: a process in a client's namespace that sends the load, through reckon's own client
// or through an external program.
//
// A driver gets commands as lines on its standard input, and answers on its standard output:
//
//	-> {job}               <- ready
//	-> preload             <- preloaded
//	-> load NANOSECONDS    <- operations, one JSON object a line, and progress lines
//	                       <- notices of watch streams, likewise, each after a noticeMark
//	                       <- lines of the record of the workload api, each after an apiMark
//	                       <- done {report}
//	-> stop                   (ends a load early)
//	-> settle                 (asks members whether they serve, whatever went through them)
//	-> rest                <- rested, and no further operations
//
// From the start of the load until "rest", the driver also probes whether its assigned members serve (package
// serveprobe). Probes do not count as load. It reports the outcomes of probes and of load operations as "answer
// {answer}".
//
// Any error is reported as "failed REASON". The process ends at the end of its input.
//
// A Pool is the runner's end of this protocol.
package driver

import (
	"encoding/json"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// role is the name under which reckon's binary is a load driver.
const role = "reckon-load"

// noticeMark is the prefix of each line that holds a notice of a watch stream.
const noticeMark = "~"

// A job has everything that a driver needs from the run.
type job struct {
	Args    plan.Args
	Flags   plan.Flags
	Setting reckon.Setting
	Members []reckon.Member
	Client  int           // index in Setting.Clients
	Epoch   time.Duration // on CLOCK_MONOTONIC
	// PreloadStall and PreloadLimit are those of load.Preload.
	PreloadStall, PreloadLimit time.Duration
	// Certificates are the run's TLS certificates; "" without TLS. The client presents its host's certificate.
	Certificates certificate.Store
	Prepared     *reckon.Prepared // the system's programs; nil if they come with reckon
}

// name returns the client host's name.
func (j job) name() string { return j.Setting.Clients[j.Client] }

// A Report summarizes the load that a driver sent. Lag is in microseconds.
type Report struct {
	Offered                int
	LagP50, LagP99, LagMax float64
	Error                  string // why the load is not what was planned
}

// newReport returns the report of a load; lag is in nanoseconds.
func newReport(offered int, lag *hdrhistogram.Histogram, err error) Report {
	us := func(q float64) float64 { return float64(lag.ValueAtQuantile(q)) / 1e3 }
	r := Report{Offered: offered, LagP50: us(50), LagP99: us(99), LagMax: us(100)}
	if err != nil {
		r.Error = err.Error()
	}
	return r
}

// write writes the report as the line that the runner expects.
func (r Report) write(out *lineWriter) {
	b, _ := json.Marshal(r) // numbers and a string always marshal
	out.line("done " + string(b))
}
