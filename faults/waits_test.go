package faults_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/link"
)

// made returns the fault of that name with these flags, "name=value".
func made(t *testing.T, arg string, given ...string) reckon.Fault {
	t.Helper()
	w, err := reckon.Faults.Lookup(arg)
	require.NoError(t, err)
	fs := pflag.NewFlagSet(arg, pflag.ContinueOnError)
	f := w.New(fs)
	for _, flag := range given {
		name, value, _ := strings.Cut(flag, "=")
		require.NoError(t, fs.Set(name, value))
	}
	return f
}

func condition(t *testing.T, text string) (c reckon.Trigger) {
	t.Helper()
	require.NoError(t, c.Set(text))
	return c
}

// --fault-when is for what has no condition of its own, and what follows a loss in lose-quorum waits for that,
// not for the condition to hold a second time.
func TestWhatWaits(t *testing.T) {
	s := setting(3, 2*time.Minute)
	many := condition(t, "ops > 500")
	change := condition(t, "leader-change")
	for _, c := range []struct {
		fault reckon.Fault
		want  map[string]reckon.Trigger // by a part of the injection's name
	}{
		{made(t, "timeline", "faults=leader at=10s for=5s when=leader-change within=7s; pause at=5s for=5s"),
			map[string]reckon.Trigger{"kill": change, "stop": many}},
		{made(t, "lose-quorum"), map[string]reckon.Trigger{"(1 of 2)": many, "(2 of 2)": many, "make a new cluster": {}}},
		{made(t, "timeline", "faults=lose-quorum at=20s for=20s"),
			map[string]reckon.Trigger{"(1 of 2)": many, "(2 of 2)": many, "make a new cluster": {}}},
		{made(t, "timeline", "faults=lose-quorum at=20s for=20s when=leader-change"),
			map[string]reckon.Trigger{"(1 of 2)": change, "(2 of 2)": change, "make a new cluster": {}}},
	} {
		planned, err := reckon.Once(many, nil, c.fault.Strikes(s, rand.New(rand.NewPCG(1, 1))), s.Duration)
		require.NoError(t, err)
		if len(planned) != len(c.want) {
			t.Errorf("%d injections: %+v", len(planned), planned)
		}
		lines := map[string]string{}
		for _, k := range planned {
			for part, want := range c.want {
				if !strings.Contains(k.Name, part) {
					continue
				}
				lines[part] = k.Line
				if k.Once.String() != want.String() {
					t.Errorf("%q waits for %q, want %q", k.Name, k.Once, want)
				}
				if want == change && part == "kill" {
					assert.Equal(t, 7*time.Second, k.Within, "%q waits for %v", k.Name, k.Within)
				}
			}
		}
		if lines["make a new cluster"] != lines["(1 of 2)"] {
			t.Errorf("the new cluster does not wait for the loss: %v", lines)
		}
	}
}

// A run prepares one other version, so entries that want two are refused; one on record is not.
func TestTwoVersions(t *testing.T) {
	s := setting(3, time.Minute)
	for faults, want := range map[string]string{
		"upgrade to-version=v3.6 at=10s for=15s; upgrade at=35s for=15s":                       "entry 2, upgrade",
		"upgrade at=5s for=10s; leader at=18s for=2s; downgrade to-version=v3.6 at=40s for=9s": "entry 3, downgrade",
		"upgrade to-version=v3.6 at=10s for=15s; upgrade to-version=v3.6 at=35s for=15s":       "",
	} {
		f := made(t, "timeline", "faults="+faults).(reckon.Validator)
		err := f.Validate(s)
		if assert.Equal(t, want != "", err != nil, faults) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), want), "%s: %v", faults, err)
		}
		recorded := s
		recorded.Recorded = true
		if err := f.Validate(recorded); err != nil {
			t.Errorf("on record: %s: %v", faults, err)
		}
	}
}

// What random injects lies in the window that the run sets, and is as it was where none is set.
func TestRandomWindow(t *testing.T) {
	f := made(t, "random")
	times := func(s reckon.Setting) (all []string) {
		s.Simulated = true
		require.NoError(t, f.(reckon.Validator).Validate(s))
		for _, k := range f.Strikes(s, seed.Stream(1, "fault random")) {
			all = append(all, fmt.Sprintf("%s %v-%v", k.Word, k.From, k.To))
			if s.FaultAt != nil {
				assert.GreaterOrEqual(t, k.From, *s.FaultAt, k.Word)
				assert.LessOrEqual(t, k.To, *s.FaultAt+*s.FaultFor, k.Word)
			}
		}
		return all
	}
	s := setting(3, time.Minute)
	if got := strings.Join(times(s)[:3], ", "); got != "failing-disk 3.128s-4.77s, lossy 8.046s-15.483s, full-disk 9.663s-13.823s" {
		t.Errorf("%s", got)
	}
	at := 30 * time.Second
	length := 10 * time.Second
	s.FaultAt = &at
	s.FaultFor = &length
	if got := times(s); len(got) < 12 {
		t.Errorf("%d injections", len(got))
	}
	length = time.Millisecond
	s.Simulated = true
	if err := f.(reckon.Validator).Validate(s); err == nil {
		t.Error("it is injected within a millisecond")
	}
	s.Recorded = true
	if err := f.(reckon.Validator).Validate(s); err != nil {
		t.Error(err)
	}
	for _, k := range f.Strikes(s, seed.Stream(1, "")) {
		assert.GreaterOrEqual(t, k.From, time.Duration(0), "on record")
		assert.LessOrEqual(t, k.To, s.Duration, "on record")
	}
}

// What no link of the run can have is refused before the run starts.
func TestSecondJitter(t *testing.T) {
	s := setting(3, time.Minute)
	faults := map[string]reckon.Fault{
		"shape":      made(t, "shape", "fault-between=n1,n2", "fault-latency=100ms", "fault-jitter=20ms"),
		"of roles":   made(t, "shape", "fault-from=leader", "fault-to=followers", "fault-latency=100ms", "fault-jitter=20ms"),
		"a trace":    made(t, "shape", "fault-between=n1,n2", "fault-trace=time,latency,jitter;0s,40ms,;4s,40ms,10ms"),
		"lossy":      made(t, "lossy", "fault-latency=100ms", "fault-jitter=20ms"),
		"churn":      made(t, "churn", "fault-latency=100ms", "fault-jitter=20ms"),
		"a timeline": made(t, "timeline", "faults=shape between=n1,n2 latency=100ms jitter=20ms at=5s"),
	}
	refused := func(want bool, when string) {
		t.Helper()
		for name, f := range faults {
			err := f.(reckon.Validator).Validate(s)
			if assert.Equal(t, want, err != nil, "name %s, when %s", name, when) {
				assert.False(t, err != nil && !strings.Contains(err.Error(), "two jitters"),
					"%s, %s: %v", name, when, err)
			}
		}
	}
	refused(false, "links without jitter")
	for p := range s.Links {
		s.Links[p] = link.Shape{Delay: 20 * time.Millisecond, Jitter: 2 * time.Millisecond}
	}
	refused(true, "links with jitter")
	for p := range link.Cut([]string{"c1"}, []string{"n1"}) { // as in a data centre
		s.Links[p] = link.Shape{}
	}
	refused(true, "links with jitter between all nodes")
	s.Recorded = true
	refused(false, "a run on record")
	s.Recorded = false
	s.Links[link.Path{From: "n1", To: "n2"}] = link.Shape{Delay: time.Millisecond}
	refused(false, "a link without jitter")
}
