package check

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/reckon-bench/reckon/reckon/history"
)

// search checks the register with porcupine, independently of decide. It returns Unknown if the budget runs out.
//
// Porcupine remembers every set of operations that it has tried to put first. That is exponential in the number of
// overlapping operations, and quadratic in the length of the history. So the functions of reduce.go first shrink the
// history, in ways that cannot change the verdict.
func (r *register) search(b *budget) Verdict {
	ops := sortedRealOps(r.separate(r.merge(r.dropInnerReads(r.narrow()))))
	values := make([]int32, len(r.clusters))
	for i := range values {
		values[i] = int32(i)
	}
	worst := Valid
	for _, s := range r.split(ops, minSegmentOps) {
		v := s.search(r, values, b)
		if v == Invalid {
			return Invalid // the other segments do not matter
		}
		worst = worst.Worst(v)
	}
	return worst
}

// events returns the segment's calls and returns for porcupine. Intervals are closed, so calls precede returns of the
// same instant. The order of consecutive calls means nothing for time, but porcupine tries them in that order. So they
// are sorted as decide would sort them.
func (s *segment) events(g *register) []porcupine.Event {
	returns := make([]int, len(s.ops))
	for i := range returns {
		returns[i] = i
	}
	slices.SortFunc(returns, func(a, b int) int { return cmp.Compare(s.ops[a].ret, s.ops[b].ret) })
	events := make([]porcupine.Event, 0, 2*len(s.ops))
	for i := 0; len(returns) > 0; returns = returns[1:] {
		group := len(events)
		for ; i < len(s.ops) && s.ops[i].call <= s.ops[returns[0]].ret; i++ {
			events = append(events, porcupine.Event{Kind: porcupine.CallEvent, Id: i, Value: &s.ops[i]})
		}
		slices.SortFunc(events[group:], func(a, b porcupine.Event) int {
			return g.compare(a.Value.(*operation), b.Value.(*operation))
		})
		events = append(events, porcupine.Event{Kind: porcupine.ReturnEvent, Id: returns[0]})
	}
	return events
}

// search checks the segment with porcupine. values[c] is c. Pointers into it are the model's states, so that a step
// allocates nothing.
func (s *segment) search(g *register, values []int32, b *budget) Verdict {
	if !b.begin(len(s.ops)) {
		return Unknown
	}
	const fibonacciHash = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio
	start := int32(noCluster)
	state := &start
	if s.start != noCluster {
		state = &values[s.start]
	}
	model := porcupine.Model{
		Init: func() any { return state },
		Hash: func(state any) uint64 { return uint64(*state.(*int32)) * fibonacciHash },
		// Once the budget is spent, every step fails. That ends the search at once, and its result is discarded.
		Step: func(state, input, _ any) (bool, any) {
			o := input.(*operation)
			switch {
			case !b.spend():
				return false, state
			case o.write:
				return true, &values[o.cluster]
			}
			return *state.(*int32) == o.cluster, state
		},
	}
	found := porcupine.CheckEvents(model, s.events(g))
	switch {
	case b.exhausted:
		return Unknown
	case found:
		return Valid
	}
	return Invalid
}

// A budget limits the searches of one key: the memory of each search, and the time of all of them together.
type budget struct {
	ctx       context.Context
	until     time.Time
	memory    int64
	steps     int64 // how many the current search has left
	exhausted bool  // the current search ran out of steps or time
}

func newBudget(ctx context.Context, until time.Time, memory int64) *budget {
	return &budget{ctx: ctx, until: until, memory: memory}
}

// begin starts the budget for a search through n operations. It returns false if no time is left. Each step may make
// porcupine store n bits and a state. A search that terminates usually takes one step per operation, rarely ten. One
// that has taken a hundred has become exponential.
func (b *budget) begin(n int) bool {
	const stateBytes, baseSteps, stepsPerOp = 128, 10_000, 100
	b.steps = min(b.memory/int64(n/8+stateBytes), int64(baseSteps+stepsPerOp*n))
	b.exhausted = !b.inTime()
	return !b.exhausted
}

// spend takes one step from the budget, and returns false if none is left.
func (b *budget) spend() bool {
	const stepsPerClockCheck = 256
	b.steps--
	if b.steps < 0 || (b.steps%stepsPerClockCheck == 0 && !b.inTime()) {
		b.exhausted = true
	}
	return !b.exhausted
}

func (b *budget) inTime() bool { return !b.ctxEnded() && time.Now().Before(b.until) }

func (b *budget) ctxEnded() bool { return b.ctx.Err() != nil }

// isLinearizable asks porcupine whether the operations alone, as recorded and without any reduction, are
// linearizable. It is for a handful of operations.
func isLinearizable(ops []history.Op) bool {
	var in []porcupine.Operation
	for i := range ops {
		o := &ops[i]
		ret := int64(o.Return)
		switch {
		case o.Outcome == history.Failed || (o.Kind == history.Read && o.Outcome != history.OK):
			continue
		case o.Outcome == history.Unknown:
			ret = afterAll
		}
		in = append(in, porcupine.Operation{Input: o, Call: int64(o.Call), Return: ret})
	}
	// The state is the last write, or nil if there is none.
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return (*history.Op)(nil) },
		Step: func(state, input, _ any) (bool, any) {
			o := input.(*history.Op)
			last := state.(*history.Op)
			switch {
			case o.Kind == history.Write:
				return true, o
			case foundAbsent(o):
				return last == nil, last
			}
			return last != nil && last.Value == o.Value, last
		},
	}, in)
}
