package shell

import (
	"errors"
	"os"
	"sync"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/runner/testbed"
	"github.com/reckon-bench/reckon/results"
)

// A sessionRecord buffers events until a load starts, because a session without a load has nothing to check. Apart from
// logs and packets, all other recorded data comes from the load.
type sessionRecord struct {
	*results.Dir
	mu     sync.Mutex
	on     bool
	events []history.Event
}

// begin writes the buffered events and turns buffering off.
func (r *sessionRecord) begin() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.on = true
	var errs []error
	for _, e := range r.events {
		errs = append(errs, r.Dir.Event(e))
	}
	r.events = nil
	return errors.Join(errs...)
}

func (r *sessionRecord) Event(e history.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.on {
		return r.Dir.Event(e)
	}
	r.events = append(r.events, e)
	return nil
}

var _ testbed.PacketRecorder = (*sessionRecord)(nil)

// Packets are recorded if --pcap asks for them.
func (r *sessionRecord) Packets(host string) (*os.File, error) {
	return launch.Packets{Dir: r.Dir}.Packets(host)
}
