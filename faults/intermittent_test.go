package faults_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// cutsAndPauses returns the lengths of all cuts but the last, each followed by its pause.
func cutsAndPauses(planned []reckon.Strike) (lengths []time.Duration) {
	for i, next := range planned[1:] {
		lengths = append(lengths, planned[i].To-planned[i].From, next.From-planned[i].To)
	}
	return lengths
}

func TestJitterSpreadsLengthsAroundTheMTBF(t *testing.T) {
	for _, percent := range []int{0, 1, 50, 99} {
		f := made(t, "intermittent-full", fmt.Sprint("mtbf-jitter=", percent))
		s := setting(3, time.Hour)
		spread := time.Second * time.Duration(percent) / 100
		for s.Seed = range uint64(10) {
			planned := f.Strikes(s, seed.Stream(1, "test"))
			if got := f.(plan.InjectionCounter).Injections(s); got != len(planned) {
				t.Errorf("%d %%, seed %d: counted %d injections, planned %d", percent, s.Seed, got, len(planned))
			}
			from := planned[0].From
			to := planned[len(planned)-1].To
			assert.Equal(t, 20*time.Minute, from, "%d %%, seed %d: want the middle third", percent, s.Seed)
			assert.LessOrEqual(t, to, 40*time.Minute, "%d %%, seed %d: want the middle third", percent, s.Seed)
			lengths := cutsAndPauses(planned)
			for _, got := range []time.Duration{time.Second - slices.Min(lengths), slices.Max(lengths) - time.Second} {
				assert.LessOrEqual(t, got, spread, "%d %%, seed %d", percent, s.Seed)
				assert.GreaterOrEqual(t, got, spread*9/10, "%d %%, seed %d", percent, s.Seed)
			}
		}
	}
}

func TestOnlyTheSeedChoosesTheJitter(t *testing.T) {
	lengths := func(fault string, nodes int, runSeed uint64) []time.Duration {
		s := setting(nodes, time.Minute)
		s.Seed = runSeed
		return cutsAndPauses(made(t, fault, "mtbf-jitter=50").Strikes(s, seed.Stream(runSeed, fault)))
	}
	want := lengths("intermittent-full", 3, 1)
	if got := lengths("intermittent-partial", 5, 1); !slices.Equal(got, want) {
		t.Errorf("another fault on more nodes: got %v, want %v", got, want)
	}
	if got := lengths("intermittent-full", 3, 2); slices.Equal(got, want) {
		t.Errorf("another seed: got the same lengths %v", got)
	}
}

func TestJitterIsBelow100(t *testing.T) {
	for value, ok := range map[string]bool{"99.9": true, "50%": true, "100": false} {
		err := made(t, "intermittent-full", "mtbf-jitter="+value).(reckon.Validator).Validate(setting(3, time.Minute))
		if (err == nil) != ok {
			t.Errorf("--mtbf-jitter %s: got %v, want accepted: %v", value, err, ok)
		}
	}
}

// Comparisons and gates match runs by the recorded timeline.
func TestATimelineRecordsJitterOnlyIfItHasAny(t *testing.T) {
	w, err := reckon.Faults.Lookup("timeline")
	require.NoError(t, err)
	for line, want := range map[string]bool{
		"intermittent-full at=1s": false, "intermittent-full mtbf-jitter=0": false,
		"intermittent-full mtbf-jitter=50": true,
	} {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		w.New(fs)
		require.NoError(t, fs.Set("faults", line))
		if got := fs.Lookup("faults").Value.String(); strings.Contains(got, "mtbf-jitter") != want {
			t.Errorf("%s: recorded %s, want the jitter in it: %v", line, got, want)
		}
	}
}
