package cluster

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// reconfigure gives the member the new settings from its next start on. The undo function runs after that start, and
// verifies them in the log.
func (t task) reconfigure() (string, undoFunc, error) {
	if _, ok := t.System.(admin.System); !ok {
		return "", nil, errors.New("this store cannot be given other settings")
	}
	t.Change(t.m.Name, func(m *reckon.Member, _ *reckon.System) { m.Reconfigured = true })
	n := t.find(t.m.Name)
	return "it has the new settings from its next start on", func(context.Context) error {
		t.verifyHealAsync(func(ctx context.Context) (seen string, err error) {
			err = eventually(ctx, func() (err error) {
				seen, err = n.loggedSettings()
				return err
			})
			return seen, err
		})
		return nil
	}, nil
}

// loggedSettings returns the new settings as the node's latest process has logged them.
func (n *node) loggedSettings() (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	system, ok := n.system.(admin.System) // an upgrade may have replaced it
	if !ok {
		return "", errors.New("its version cannot be given other settings")
	}
	return system.LoggedSettings(n.member, n.logHead.bytes())
}

// logHeadBytes is enough for the lines in which a process says how it was started.
const logHeadBytes = 64 << 10

// A headWriter forwards the output of a process, and keeps its beginning. It is safe for concurrent use.
type headWriter struct {
	to   io.Writer
	mu   sync.Mutex
	head []byte
}

func (w *headWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	w.head = append(w.head, b[:min(len(b), logHeadBytes-len(w.head))]...)
	w.mu.Unlock()
	return w.to.Write(b)
}

func (w *headWriter) bytes() []byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.head)
}
