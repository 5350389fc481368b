package plan

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// MaxRepeatInjections is the most injections that a new run may plan.
const MaxRepeatInjections = 100_000

// minRepeatInterval is the shortest interval. Verifying an injection and its heal takes some milliseconds.
const minRepeatInterval = 100 * time.Millisecond

// maxLoad is the longest --duration.
const maxLoad = 24 * time.Hour

// irreversible is a user's fault that may leave the cluster changed for good. It is older than reckon.Irreversible.
type irreversible interface {
	Irreversible() bool
}

// CompositeFault is a fault that repeats each of its parts itself.
type CompositeFault interface {
	RepeatsItsParts()
}

// Stretcher is a fault that may need longer than its default length.
type Stretcher interface {
	// Stretch returns the length that it needs in place of that default.
	Stretch(time.Duration) time.Duration
}

// A RepeatWait is the condition that the first injection waits for, if any.
type RepeatWait struct {
	When   reckon.Trigger
	Within *time.Duration // nil: one interval
}

// RepeatedInjections returns the injections of the fault, which must be valid in the setting. With an interval, these are all
// repetitions that heal before the load ends, even after the longest wait. Each draws its targets again.
func RepeatedInjections(name string, f reckon.Fault, s reckon.Setting, wait RepeatWait, rng *rand.Rand) ([]reckon.Strike, error) {
	if _, composite := f.(CompositeFault); composite || s.FaultEvery == nil {
		return f.Strikes(s, rng), nil
	}
	every := *s.FaultEvery
	end := s.Duration
	if i, ok := f.(irreversible); (ok && i.Irreversible()) || trait.Has(name, reckon.Irreversible) {
		return nil, fmt.Errorf("every %v: this fault changes the cluster for good; only faults that heal can repeat", every)
	}
	switch {
	case wait.Within != nil:
		end -= *wait.Within
	case !wait.When.None():
		end -= every
	}
	all, err := repeatUntil(f, s, end, rng)
	if err != nil {
		return nil, fmt.Errorf("every %v: %w", every, err)
	}
	return all, nil
}

// repeatUntil returns the repetitions that heal before end.
func repeatUntil(f reckon.Fault, s reckon.Setting, end time.Duration, rng *rand.Rand) ([]reckon.Strike, error) {
	every := *s.FaultEvery
	if every < minRepeatInterval || every >= maxLoad {
		return nil, fmt.Errorf("must be at least %v, and shorter than the load of %v", minRepeatInterval, s.Duration)
	}
	given := s
	wait := s.Duration - end
	if every >= s.Duration {
		return nil, adviseDuration(f, given, wait)
	}
	s, err := withDefaultWindow(f, s)
	if err != nil {
		return nil, err
	}
	all := f.Strikes(s, rng)
	if len(all) == 0 {
		return nil, nil
	}
	from := *s.FaultAt
	to := lastHeal(all)
	if s.FaultFor != nil {
		to = max(to, from+*s.FaultFor)
	}
	times := int((end-to-1)/every) + 1
	switch {
	case to-from >= every:
		return nil, errTooLong(to - from)
	case times < 2:
		return nil, adviseDuration(f, given, wait)
	case times*len(all) > MaxRepeatInjections:
		return nil, fmt.Errorf("that makes %s injections: want at most %s",
			human.Count(times*len(all)), human.Count(MaxRepeatInjections))
	}
	for i := 1; i < times; i++ {
		at := from + time.Duration(i)*every
		s.FaultAt = &at
		all = append(all, markPunctual(f.Strikes(s, rng))...)
	}
	return all, nil
}

// adviseDuration returns the error for a load that is too short for two repetitions. A fault's default window moves
// with the duration, so it lengthens the load until they fit.
func adviseDuration(f reckon.Fault, s reckon.Setting, wait time.Duration) error {
	const tooShort = "the fault fits only once into the load"
	every := *s.FaultEvery
	for s.Duration = max(s.Duration, every); s.Duration < maxLoad; {
		s.Duration = s.Duration.Truncate(time.Second) + time.Second
		window, err := withDefaultWindow(f, s)
		if err != nil {
			return err
		}
		if window.FaultAt == nil { // it injects nothing
			break
		}
		length := every / 2 // no seed makes it longer
		if window.FaultFor != nil {
			length = *window.FaultFor
		}
		healed := max(*window.FaultAt+length, lastHeal(f.Strikes(window, rand.New(rand.NewPCG(0, 0)))))
		if healed-*window.FaultAt >= every {
			return errTooLong(healed - *window.FaultAt)
		}
		needed := healed + every + wait
		if needed < s.Duration {
			return fmt.Errorf("%s; want a shorter interval, or a longer --duration such as %v", tooShort, s.Duration)
		}
		s.Duration = needed
	}
	return errors.New(tooShort + "; want a shorter interval")
}

func errTooLong(length time.Duration) error {
	return fmt.Errorf("must be longer than the fault, which lasts %v", length)
}

// withDefaultWindow fills in what the user left out of the first repetition. It starts at the fault's own time, and has
// the fault's own length, but at most half the interval, unless it is a Stretcher.
func withDefaultWindow(f reckon.Fault, s reckon.Setting) (reckon.Setting, error) {
	unmoved := s
	unmoved.FaultAt = nil
	unmoved.DrawOrder = nil
	own := f.Strikes(unmoved, rand.New(rand.NewPCG(0, 0))) // only their times are used
	if len(own) == 0 {
		return s, nil
	}
	from := own[0].From
	to := lastHeal(own)
	half := *s.FaultEvery / 2
	if s.FaultAt == nil {
		s.FaultAt = &from
	}
	switch {
	case s.FaultFor != nil:
	case to == s.Duration:
		return s, errors.New("this fault lasts until the load ends; give it a length with --fault-for, " +
			"or with for in a timeline")
	case to-from > half:
		if stretcher, ok := f.(Stretcher); ok {
			half = stretcher.Stretch(half)
		}
		s.FaultFor = &half
	}
	if v, ok := f.(reckon.Validator); ok {
		return s, v.Validate(s)
	}
	return s, nil
}

func lastHeal(planned []reckon.Strike) (to time.Duration) {
	for _, s := range planned {
		to = max(to, s.To)
	}
	return to
}

// markPunctual makes a repetition start on time. Otherwise the time that each injection takes would add up, and push
// the last repetitions out of the load.
func markPunctual(planned []reckon.Strike) []reckon.Strike {
	started := map[string]bool{}
	for i, s := range planned {
		planned[i].Punctual = !started[s.Line]
		started[s.Line] = true
	}
	return planned
}
