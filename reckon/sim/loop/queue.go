package loop

import "time"

type event struct {
	at       time.Duration
	seq      uint64
	priority uint32
	label    Label
	run      func()
}

func (e *event) before(f *event) bool {
	if e.at != f.at {
		return e.at < f.at
	}
	if e.priority != f.priority {
		return e.priority < f.priority
	}
	return e.seq < f.seq
}

// A queue is a heap of events. container/heap would box every event in an interface, which costs more
// than all else that the loop does for it. Each has up to four children, so that an event is moved half
// as often as in a binary heap.
type queue []event

const children = 4

func (q *queue) push(e event) {
	h := append(*q, e)
	i := len(h) - 1
	for i > 0 {
		parent := (i - 1) / children
		if !e.before(&h[parent]) {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = e
	*q = h
}

func (q *queue) pop() event {
	h := *q
	next := h[0]
	last := h[len(h)-1]
	h[len(h)-1] = event{} // so that what it refers to can be collected
	h = h[:len(h)-1]
	*q = h
	if len(h) == 0 {
		return next
	}
	i := 0
	for {
		first := children*i + 1
		if first >= len(h) {
			break
		}
		least := first
		for child := first + 1; child < min(first+children, len(h)); child++ {
			if h[child].before(&h[least]) {
				least = child
			}
		}
		if !h[least].before(&last) {
			break
		}
		h[i] = h[least]
		i = least
	}
	h[i] = last
	return next
}
