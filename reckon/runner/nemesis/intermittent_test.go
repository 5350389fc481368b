package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestCutsOfAnIntermittentFault(t *testing.T) {
	const ms = time.Millisecond
	// cuts returns cuts of 1 s, one every 2 s from 1 s on, whose injections take these times.
	cuts := func(took ...time.Duration) (all []plan.Injection) {
		for i, d := range took {
			from := time.Duration(2*i+1) * time.Second
			all = append(all, takes("f", from, from+time.Second, d))
			all[i].Continues = i > 0
		}
		return all
	}
	separate := cuts(100*ms, 0)
	separate[1].Continues = false
	firstFails := cuts(0, 200*ms, 0)
	firstFails[0].Inject = func(context.Context, reckon.Cluster) (reckon.Injection, error) {
		return reckon.Injection{}, errors.New("no leader found")
	}
	namesCause := cuts(0, 0)
	namesCause[1].Inject = func(ctx context.Context, _ reckon.Cluster) (reckon.Injection, error) {
		<-ctx.Done()
		return reckon.Injection{}, fmt.Errorf("apply shapes: %w", context.Cause(ctx))
	}
	for name, tc := range map[string]struct {
		injections []plan.Injection
		end        time.Duration
		want       string
	}{
		"only the first shifts the series, and each keeps its length": {
			cuts(100*ms, 200*ms, 300*ms, 0), 9000 * ms,
			"1.1s struck, 2.1s healed, 3.3s struck, 4.3s healed, 5.4s struck, 6.4s healed, 7.1s struck, 8.1s healed",
		},
		"a cut waits for a late heal": {
			cuts(0, 1500*ms, 0, 0), 9000 * ms,
			"1s struck, 2s healed, 4.5s struck, 5.5s healed, 5.5s struck, 6.5s healed, 7s struck, 8s healed",
		},
		"the last is shifted past the end": {cuts(100*ms, 0), 3050 * ms, "1.1s struck, 2.1s healed, 2.1s skipped"},
		"the load ends as the last begins": {cuts(0, 90*ms), 3050 * ms, "1s struck, 2s healed, 3.05s skipped"},
		"two are shifted past the end": {
			cuts(100*ms, 0, 0), 3050 * ms, "1.1s struck, 2.1s healed, 2.1s missed, 2.1s skipped",
		},
		"the first that takes effect shifts the series": {
			firstFails, 7000 * ms, "1.75s missed, 3.2s struck, 4.2s healed, 5.2s struck, 6.2s healed",
		},
		"a late cut lasts until the end": {
			cuts(0, 1500*ms, 0), 5200 * ms, "1s struck, 2s healed, 4.5s struck, 5s skipped, 5.2s healed",
		},
		"the fabric names the cause": {namesCause, 3050 * ms, "1s struck, 2s healed, 3.05s skipped"},
		"no earlier cut took effect": {firstFails[:2], 3050 * ms, "1.75s missed, 3.05s missed"},
		"the only cut":               {cuts(90 * ms), 1050 * ms, "1.05s missed"},
		"a separate injection":       {separate, 3050 * ms, "1.1s struck, 2.1s healed, 2.1s missed"},
	} {
		var got []string
		for line := range strings.Lines(transcript(t, tc.end, 0, nil, tc.injections...)) {
			if words := strings.Fields(line); words[1] != "release" {
				got = append(got, words[0]+" "+words[1])
			}
		}
		if got := strings.Join(got, ", "); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
