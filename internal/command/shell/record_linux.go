package shell

import (
	"errors"
	"os"
	"sync"

	"github.com/reckon-bench/reckon/internal/command/launch"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// A sessionRecord holds events back until a load starts: there is nothing to judge in a session without one. All
// else that is recorded, but for logs and packets, comes of the load.
type sessionRecord struct {
	*results.Dir
	mu     sync.Mutex
	on     bool
	events []history.Event
}

// begin has everything recorded from now on, and what happened before.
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

// Packets are recorded if --pcap asks for them.
func (r *sessionRecord) Packets(host string) (*os.File, error) {
	return launch.Packets{Dir: r.Dir}.Packets(host)
}
