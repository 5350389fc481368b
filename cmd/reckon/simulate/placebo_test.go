package simulate

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// minPlaceboWrites is how many writes each row of a placebo study has before its fault.
const minPlaceboWrites = 2000

// placeboStudy returns a matrix file whose only axis has no effect. Consecutive numbers cover all networks, faults and
// numbers of repeats.
func placeboStudy(number int) string {
	rng := rand.New(rand.NewPCG(uint64(number), 0))
	networks := []string{
		`wan, flags: {wan-regions: "frankfurt,london,tokyo", balance: pinned`,
		`simple, flags: {number-nodes: 5`,
		`wan, flags: {wan-regions: "frankfurt,london,tokyo"`,
		`simple, flags: {balance: pinned`,
		`wan, flags: {wan-regions: "a,a,b,b,c", link-latency: 80ms, balance: pinned`,
	}
	faults := []string{"none", "leader", "isolate", "pause", "partial-partition", "kill-n", "isolate-follower"}
	axes := []string{"payload-size: [10, 11]", "op-timeout: [5s, 6s]", "slo: [1s, 2s]"}
	repeats := 1 + number%6
	const secondsBeforeFault = 2
	rate := minPlaceboWrites * 3 / 2 / secondsBeforeFault / repeats // some writes are in flight at the fault
	timing := fmt.Sprintf("duration: %ds", secondsBeforeFault)
	fault := faults[number%len(faults)]
	if fault != "none" {
		timing = fmt.Sprintf("duration: 2500ms, fault-at: %ds, fault-for: 300ms", secondsBeforeFault)
	}
	return fmt.Sprintf("{system: etcd, workload: uniform, fault: %s, seed: %d, repeats: %d, topology: %s, %s, %s, "+
		"write-ratio: 1, max-key: 10, rate: %d}}", fault, rng.Uint32(), repeats, networks[number%len(networks)],
		axes[rng.IntN(len(axes))], timing, rate)
}

// simulateCell simulates the cell's printed command. It returns the first leader of the load, and the latencies of the
// writes that ended before the fault.
func simulateCell(t *testing.T, c *matrix.Cell) (leader string, latencies []time.Duration) {
	t.Helper()
	flags := plan.Flags{}
	for _, arg := range c.Arguments()[len(matrix.Kinds()):] {
		name, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		flags[name] = append(flags[name], value)
	}
	p, err := plan.Simulated(c.Args, flags)
	require.NoError(t, err)
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	start, _ := s.History.PhaseStart("load")
	fault := time.Duration(math.MaxInt64)
	if len(p.Injections) > 0 {
		fault = start + p.Injections[0].From
	}
	for _, e := range s.History.Events {
		if e.Kind == history.Leads && e.At <= start {
			leader = e.Subject
		}
	}
	for _, op := range s.History.Each() {
		if op.Stage == history.Load && op.Outcome == history.OK && op.Due+op.Latency() < fault {
			latencies = append(latencies, op.Latency())
		}
	}
	return leader, latencies
}

func TestTheRowsOfAPlaceboStudyAgree(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	studies := 42
	for number := range studies {
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			t.Parallel()
			text := placeboStudy(number)
			f, err := matrix.Parse("placebo.yaml", []byte(text))
			require.NoError(t, err)
			f.Simulated = true
			cells, err := f.Cells()
			if err == nil {
				err = f.Plan(cells)
			}
			require.NoError(t, err)
			var leaders [2][]string
			var total [2]time.Duration
			var writes [2]int
			for i, c := range cells {
				row := 2 * i / len(cells)
				leader, latencies := simulateCell(t, c)
				leaders[row] = append(leaders[row], leader)
				writes[row] = writes[row] + len(latencies)
				for _, l := range latencies {
					total[row] += l
				}
			}
			if !slices.Equal(leaders[0], leaders[1]) {
				t.Errorf("%s\ngot the leaders %v and %v, want the same", text, leaders[0], leaders[1])
			}
			round := leaders[0][:min(len(leaders[0]), len(cells[0].Plan().Members))]
			if len(slices.Compact(slices.Sorted(slices.Values(round)))) != len(round) {
				t.Errorf("%s\ngot the leaders %v, want the nodes in turn", text, leaders[0])
			}
			if min(writes[0], writes[1]) < minPlaceboWrites {
				t.Fatalf("%s\ngot %v writes before the fault, want at least %d", text, writes, minPlaceboWrites)
			}
			a := total[0] / time.Duration(writes[0])
			b := total[1] / time.Duration(writes[1])
			if (a - b).Abs() > min(a, b)/10 {
				t.Errorf("%s\ngot mean latencies of %v and %v, want them within 10 %%", text, a, b)
			}
		})
	}
}
