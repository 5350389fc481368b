package link

import (
	"context"
	"errors"
)

// This file lets one injection replace another on the links, with no time between them in which neither is in effect.
// The heal of the first defers its work until the second has been injected.

// A Handover has the steps that a heal has deferred. It belongs to one goroutine.
type Handover struct {
	steps []func(context.Context) error
}

type key struct{}

// Begin returns the context for a heal that may defer its steps to h.
func (h *Handover) Begin(ctx context.Context) context.Context {
	return context.WithValue(ctx, key{}, h)
}

// Finish runs the deferred steps in order, each once.
func (h *Handover) Finish(ctx context.Context) (err error) {
	for _, step := range h.steps {
		err = errors.Join(err, step(ctx))
	}
	h.steps = nil
	return err
}

// deferToHandover leaves the step to the handover of the context, and reports whether it has one.
func deferToHandover(ctx context.Context, step func(context.Context) error) bool {
	h, ok := ctx.Value(key{}).(*Handover)
	if ok {
		h.steps = append(h.steps, step)
	}
	return ok
}

// AfterHandover calls f when the handover of the context finishes, or at once if it has none.
func AfterHandover(ctx context.Context, f func()) {
	step := func(context.Context) error {
		f()
		return nil
	}
	if !deferToHandover(ctx, step) {
		f()
	}
}
