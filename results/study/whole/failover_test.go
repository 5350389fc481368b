package whole

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// logsOf returns logs in which each leader of the run campaigned for 50 ms. Simulated nodes write none.
func logsOf(t *testing.T, r run) *results.Logs {
	dir, err := results.Create(filepath.Join(t.TempDir(), "run"))
	require.NoError(t, err)
	require.NoError(t, dir.MakeDir(results.LogsDir))
	epoch := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	files := map[string][]byte{}
	for _, l := range r.Leaders.List {
		if l.Node == "" {
			continue
		}
		const line = `{"level":"info","ts":%q,"msg":"%s became %s at term %d"}` + "\n"
		elected := epoch.Add(time.Duration(l.At * float64(time.Second)))
		add := func(at time.Time, role string) {
			files[l.Node] = fmt.Appendf(files[l.Node], line, at.Format(time.RFC3339Nano), l.Node, role, l.Term)
		}
		add(elected.Add(-50*time.Millisecond), "candidate")
		add(elected, "leader")
	}
	for node, file := range files {
		require.NoError(t, dir.WriteFile(results.LogsDir+"/"+node+".log", file))
	}
	return results.OpenLogs(dir, []history.Event{history.NewBuild(epoch), history.NewPhase("load")}, false)
}

// checkFailovers expects that the parts of a failover add up to an outage or a gap that had ended, and that the
// readings have room for them.
func checkFailovers(t *testing.T, c *corpus) {
	const rounding = 0.01 // in milliseconds
	split := 0
	for _, r := range c.runs {
		wholes := slices.DeleteFunc(r.Findings.ClientOutages(), func(d results.Downtime) bool { return d.Lasted })
		gap, _ := measure.FailoverGap(r.Summary)
		if gap != nil {
			wholes = append(wholes, *gap)
		}
		total := 0.0
		for _, e := range logsOf(t, r).Failovers(r.Summary, gap) {
			split++
			if least := min(e.Detection-e.BeforeFault, e.Voting, e.Wait, e.CatchUp); least < 0 {
				t.Errorf("%s: got a negative part in %+v", r.scene, e)
			}
			sum := e.Detection + e.Voting + e.Wait + e.CatchUp
			total += sum
			isSplit := func(d results.Downtime) bool { return math.Abs(d.Length-sum) <= rounding }
			if !slices.ContainsFunc(wholes, isSplit) {
				t.Errorf("%s: got parts of %v ms in all, want the length of one of %+v", r.scene, sum, wholes)
			}
			for _, name := range []string{"outage", "part outage", "client outage", "outage of all clients"} {
				m := find(t, name)
				if reading := m.Read(r.outcome); sum > looseLimit(m, reading.High).Limit+rounding {
					t.Errorf("%s: got a failover of %v ms, but the %s is %s", r.scene, sum, name, reading.Text(m.Unit))
				}
			}
		}
		if downtime := find(t, "downtime").Read(r.outcome); total > downtime.Shown()+rounding {
			t.Errorf("%s: got failovers of %v ms in all beside a downtime of %s", r.scene, total, downtime.Text("ms"))
		}
	}
	if split == 0 {
		t.Error("got no failover with parts")
	}
}
