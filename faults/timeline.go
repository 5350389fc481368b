package faults

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/seed"
	"github.com/reckon-bench/reckon/reckon/trigger"
)

// timelineWord is the word for a file of faults.
const timelineWord = "timeline"

func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name:   timelineWord,
		Doc:    "the faults of a YAML file, each with its own time and target: --faults FILE in place of the fault argument",
		Source: "yours",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			t := &timeline{}
			fs.Var(t, "faults",
				"a timeline that replaces the fault argument. Give a YAML file with a list of {fault: NAME, at: TIME, "+
					"for: TIME, target: ROLE, when: CONDITION, within: TIME, with: {FLAG: VALUE}}. On one line, write 'NAME "+
					"KEY=VALUE ...; NAME ...'")
			return t
		},
	})
}

// timeline is the fault that a file describes, and the value of --faults.
type timeline struct{ entries []timed }

// timed is one entry of a timeline, as a plan records it.
type timed struct {
	Word   string            `json:"fault"`
	At     string            `json:"at,omitempty"`
	For    string            `json:"for,omitempty"`
	Target string            `json:"target,omitempty"`
	When   string            `json:"when,omitempty"`
	Within string            `json:"within,omitempty"`
	With   map[string]string `json:"with,omitempty"` // every flag of the word

	at, length, within *time.Duration
	when               trigger.Condition
	fault              reckon.Fault
}

// in returns the setting for the entry.
func (e timed) in(s reckon.Setting) reckon.Setting {
	if e.at != nil {
		s.FaultAt = e.at
	}
	if e.length != nil {
		s.FaultFor = e.length
	}
	s.Target = e.Target
	return s
}

// strikes returns the strikes of the entry. Its random stream is named by its place, so that
// another entry at the end changes nothing before it.
func (e timed) strikes(s reckon.Setting, place int) ([]reckon.Strike, error) {
	all := e.fault.Strikes(e.in(s), seed.Stream(s.Seed, fmt.Sprintf("fault %s %d %s", timelineWord, place, e.Word)))
	if e.when.None() {
		return all, nil
	}
	return reckon.Once(e.when, e.within, all, s.Duration)
}

func (t *timeline) Validate(s reckon.Setting) error {
	if len(t.entries) == 0 {
		return errors.New("wants a file: --faults FILE.yaml, in place of the fault argument")
	}
	if err := noTarget.check(s); err != nil {
		return err
	}
	for i, e := range t.entries {
		if err := e.validate(s, i); err != nil {
			return fmt.Errorf("entry %d, %s: %w", i+1, e.Word, err)
		}
	}
	if s.Recorded {
		return nil
	}
	return t.oneVersion()
}

// oneVersion refuses entries that switch members to different versions: a run prepares one.
func (t *timeline) oneVersion() error {
	to, _ := t.To()
	for i, e := range t.entries {
		u, is := e.fault.(admin.Upgrader)
		if !is {
			continue
		}
		if version, _ := u.To(); version != to || u.Lowers() != t.Lowers() {
			return fmt.Errorf("entry %d, %s: an earlier entry switches members to a different version, and a run can "+
				"switch them to only one", i+1, e.Word)
		}
	}
	return nil
}

// Requires returns what the entries require, each named by its place in the file.
func (t *timeline) Requires() (all []reckon.Requirement) {
	for i, e := range t.entries {
		r, ok := e.fault.(reckon.Requirer)
		if !ok {
			continue
		}
		for _, need := range r.Requires() {
			need.By = fmt.Sprintf("--faults, entry %d, %s: %s", i+1, e.Word, need.By)
			all = append(all, need)
		}
	}
	return all
}

// Notes returns those of the entries, each named by its place in the file.
func (t *timeline) Notes() (all []string) {
	for i, e := range t.entries {
		if n, ok := e.fault.(interface{ Notes() []string }); ok {
			for _, note := range n.Notes() {
				all = append(all, fmt.Sprintf("faults, entry %d, %s", i+1, note))
			}
		}
	}
	return all
}

// upgrader returns the first entry that switches members to another version; nil where there is none.
func (t *timeline) upgrader() admin.Upgrader {
	for _, e := range t.entries {
		if u, is := e.fault.(admin.Upgrader); is {
			return u
		}
	}
	return nil
}

// To returns the version to which an entry switches members.
func (t *timeline) To() (version string, ok bool) {
	if u := t.upgrader(); u != nil {
		return u.To()
	}
	return "", false
}

// Lowers reports whether that is an older version.
func (t *timeline) Lowers() bool {
	u := t.upgrader()
	return u != nil && u.Lowers()
}

// Compacts reports whether an entry compacts the store.
func (t *timeline) Compacts() bool {
	return slices.ContainsFunc(t.entries, func(e timed) bool {
		c, ok := e.fault.(admin.Compacter)
		return ok && c.Compacts()
	})
}

// Salvages reports whether an entry has a cluster made anew.
func (t *timeline) Salvages() bool {
	return slices.ContainsFunc(t.entries, func(e timed) bool {
		s, ok := e.fault.(admin.Salvager)
		return ok && s.Salvages()
	})
}

// validate returns an error if the entry cannot be injected in the setting.
func (e timed) validate(s reckon.Setting, place int) error {
	if n, ok := e.fault.(reckon.Validator); ok {
		if err := n.Validate(e.in(s)); err != nil {
			return err
		}
	}
	strikes, err := e.strikes(s, place)
	for _, k := range strikes {
		if k.To > s.Duration || k.From >= s.Duration {
			return fmt.Errorf("would last from %v to %v, outside the run, which lasts %v", k.From, k.To, s.Duration)
		}
	}
	return err
}

// Trial returns one with a flaky link, during which the leader is killed, and a follower that is paused
// once there is another leader.
func (*timeline) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"faults": {"[{fault: flaky-link, at: 2s, for: 4s}, " +
		"{fault: leader, at: 3s, for: 2s}, {fault: pause, at: 3s, for: 1s, target: follower, when: leader-change}]"}}}
}

// Injections returns how many strikes those entries have that can count theirs without making them.
func (t *timeline) Injections(s reckon.Setting) (n int) {
	for _, e := range t.entries {
		if counter, ok := e.fault.(interface{ Injections(reckon.Setting) int }); ok {
			n += counter.Injections(e.in(s))
		}
	}
	return n
}

func (t *timeline) Strikes(s reckon.Setting, _ *rand.Rand) (all []reckon.Strike) {
	for i, e := range t.entries {
		strikes, _ := e.strikes(s, i) // Validate found no error
		for _, strike := range strikes {
			if strike.Word == "" {
				strike.Word = e.Word
			}
			strike.Line = fmt.Sprintf("%d %s", i+1, strike.Line)
			if strike.Joins != "" {
				strike.Joins = fmt.Sprintf("%d %s", i+1, strike.Joins)
			}
			all = append(all, strike)
		}
	}
	slices.SortStableFunc(all, func(a, b reckon.Strike) int { return cmp.Compare(a.From, b.From) })
	return all
}
