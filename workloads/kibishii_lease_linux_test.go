package workloads

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

func TestOnlyTheDefaultLeaseGrowsWithTheLinks(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for _, c := range []struct {
		roundTrip time.Duration
		given     bool
		want      time.Duration
	}{{300 * ms, false, 5 * s}, {800 * ms, false, 12 * s}, {800 * ms, true, 5 * s}} {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		config := WorkerConfig{Workload: "kibishii", Lease: *fs.Duration("kibishii-lease", 5*s, "")}
		fs.Lookup("kibishii-lease").Changed = c.given
		setting := reckon.Setting{Links: link.Matrix{{From: "c1", To: "n1"}: {Delay: c.roundTrip}}}
		if got := config.withLeaseFor(setting, fs).Lease; got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestTheLinksExplainTheLossOfALeaseThatIsTooShortForThem(t *testing.T) {
	lost := &reckon.History{
		Events: []history.Event{{Kind: history.Links}},
		Passes: []history.Pass{{
			Command: "generate", Outcome: history.Failed, Starting: []string{"c1"},
			Nodes: []history.PassNode{{Node: "c1", State: "lost"}},
		}},
	}
	setting := reckon.Setting{Links: link.Matrix{{From: "c1", To: "n1"}: {Delay: 300 * time.Millisecond}}}
	for _, name := range []string{"kibishii", "filetree"} {
		for lease, tooShort := range map[string]bool{"2s": true, "3s": true, "4s": false, "5s": false} {
			fs := pflag.NewFlagSet("", pflag.ContinueOnError)
			reg, err := reckon.Workloads.Lookup(name)
			require.NoError(t, err)
			w := reg.New(fs)
			require.NoError(t, fs.Set(name+"-lease", lease))
			warnings := strings.Join(w.(reckon.Warner).Warnings(setting), "")
			if got := strings.HasPrefix(warnings, "--"+name+"-lease "+lease+" is too short"); got != tooShort {
				t.Errorf("%s with a lease of %s: got the warnings %q, want one: %v", name, lease, warnings, tooShort)
			}
			r := w.Checks(setting)[0].Run(t.Context(), lost)
			got := strings.Contains(r.Detail, "no fault explains")
			assert.NotEqual(t, tooShort, got, "%s with a lease of %s: want it explained: %v", name, lease, tooShort)
			assert.Equal(t, name, r.Name, "%s with a lease of %s: want it explained: %v", name, lease, tooShort)
		}
	}
}
