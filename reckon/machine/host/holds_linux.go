package host

import (
	"errors"
	"fmt"
	"sync"
)

// Holds counts the injections that hold each host's interface down. An interface comes up again when the last one
// releases it. The zero value holds none. It is safe for concurrent use.
type Holds struct {
	mu   sync.Mutex
	held map[string]int
}

// Down takes the host's interface down, and returns what was observed of it.
func (h *Holds) Down(host *Host) (seen string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.held[host.Name()] == 0 {
		if err := host.Unplug(); err != nil {
			return "", err
		}
		if err := checkInterface(host, false); err != nil {
			return "", errors.Join(err, host.Plug())
		}
	}
	if h.held == nil {
		h.held = map[string]int{}
	}
	h.held[host.Name()]++
	return fmt.Sprintf("%s of %s is down", Interface, host.Name()), nil
}

// Up releases the host's interface, which comes up unless another injection holds it down. It returns what it observed.
func (h *Holds) Up(host *Host) (seen string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.held[host.Name()] > 1 {
		h.held[host.Name()]--
		return fmt.Sprintf("%s of %s is still held down by another fault", Interface, host.Name()), nil
	}
	if err := host.Plug(); err != nil {
		return "", err
	}
	if err := checkInterface(host, true); err != nil {
		return "", err
	}
	h.held[host.Name()]--
	return fmt.Sprintf("%s of %s is up again", Interface, host.Name()), nil
}

// Held returns the hosts whose interface is held down. A nil Holds has none.
func (h *Holds) Held() map[string]bool {
	names := map[string]bool{}
	if h == nil {
		return names
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, n := range h.held {
		if n > 0 {
			names[name] = true
		}
	}
	return names
}

// checkInterface returns an error unless the host's interface is in the expected state.
func checkInterface(h *Host, up bool) error {
	switch got, err := h.Plugged(); {
	case err != nil:
		return err
	case got != up:
		return fmt.Errorf("%s of %s: its state did not change", Interface, h.Name())
	}
	return nil
}
