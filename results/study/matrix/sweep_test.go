package matrix

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// planFile returns the planned cells of a file with the keys.
func planFile(keys string, simulated bool) ([]*Cell, error) {
	f, err := Parse("m.yaml", []byte("{system: etcd, topology: simple, "+keys+"}"))
	if err != nil {
		return nil, err
	}
	f.Simulated = simulated
	cells, err := f.Cells()
	if err != nil {
		return nil, err
	}
	return cells, f.Plan(cells)
}

func isControl(p *plan.Plan) bool {
	isOther := func(s plan.Injection) bool { return !strings.HasPrefix(s.Name, "inject nothing") }
	return len(p.Injections) > 0 && !slices.ContainsFunc(p.Injections, isOther)
}

// sweptSizes has a size above 0 for each flag of which more is worse, followed by the other flags that it needs.
var sweptSizes = map[string]string{
	"fault-latency": "10ms]", "fault-loss": "10, 100]", "fault-duplicate": "10]", "fault-corrupt": "10]",
	"fault-jitter": "1ms], fault-latency: 10ms", "fault-reorder": "10], fault-latency: 10ms",
	"disk-delay": "10ms]", "disk-spread": "10ms], disk-delay: 10ms", "disk-share": "10, 100]",
	"kill-n": "1, 3]", "power-cuts": "2]", "random-count": "2]", "clock-by": "1s]",
}

// withoutControl says why 0 is not the control of the other numeric flags.
var withoutControl = map[string]string{
	"fault-rate": "a limit", "fault-mtu": "a limit", "starve-cpu": "a limit", "starve-memory": "a limit",
	"starve-io": "a limit", "mtbf": "a period", "churn-slot": "a period", "power-off": "a period",
	"spike-rate": "a rate", "rot-byte": "an offset", "bump-revision": "a remedy", "mtbf-jitter": "a period's spread",
}

// textTypes are the types of flags that take no single number, besides lists of choices.
var textTypes = []string{"bool", "string", "FILE", "HOSTS", "LINE", "name=value"}

func TestEveryNumericFlagSweepsFromZero(t *testing.T) {
	for _, w := range reckon.Faults.All() {
		w.Flags().VisitAll(func(f *pflag.Flag) {
			sizes, isSwept := sweptSizes[f.Name]
			if !isSwept {
				kind := f.Value.Type()
				isText := slices.Contains(textTypes, kind) || strings.ContainsAny(kind, "|,")
				if withoutControl[f.Name] == "" && !isText {
					t.Errorf("--%s %s of %s has neither a sweep nor a reason against one", f.Name, kind, w.Name)
				}
				return
			}
			if w.Name == "shape" {
				sizes += ", fault-between: nodes"
			}
			only := reckon.FaultInfoOf(w.New(pflag.NewFlagSet("", pflag.ContinueOnError))).Only
			keys := fmt.Sprintf("workload: uniform, fault: [none, %s], flags: {%s: [0, %s}", w.Name, f.Name, sizes)
			cells, err := planFile(keys, only == reckon.SimulatedOnly)
			if err != nil {
				t.Errorf("--%s of %s: %v", f.Name, w.Name, err)
				return
			}
			// These still inject something at 0: other faults, a delay, or a clock that is set to the right time.
			drawsOthers := (w.Name == "churn" || w.Name == "random") && f.Name != "random-count"
			own := map[string]string{"lossy": "fault-loss", "flaky-link": "fault-loss", "slow-link": "fault-latency"}
			if keepsOwn := own[w.Name] != "" && own[w.Name] != f.Name; keepsOwn {
				if isControl(cells[1].Plan()) {
					t.Errorf("%s with --%s 0 injects nothing, want its own impairment", w.Name, f.Name)
				}
				return
			}
			if drawsOthers || strings.Contains(sizes, ": 10ms") || f.Name == "clock-by" {
				return
			}
			checkControl(t, cells[1].Plan(), cells[2].Plan())
		})
	}
}

// checkControl checks that the plan for the size 0 injects nothing, on the disks and in the phases of the other.
func checkControl(t *testing.T, zero, sized *plan.Plan) {
	t.Helper()
	if !isControl(zero) || isControl(sized) {
		t.Errorf("%v: controls: got %v and %v, want only the size 0", zero.Given, isControl(zero), isControl(sized))
		return
	}
	if zero.Disk() != sized.Disk() {
		t.Errorf("%v: the control has the disk %s, want %s", zero.Given, zero.Disk(), sized.Disk())
	}
	got := zero.Injections[0]
	want := sized.Injections[0]
	if len(sized.Injections) == 1 {
		assert.Equal(t, want.From, got.From)
		assert.Equal(t, want.To, got.To)
	}
}

func TestSweepsThatAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"fault: kill-n, flags: {number-nodes: [2, 3], kill-n: minority}":     "0 of so few nodes",
		"fault: kill-n, flags: {number-nodes: 2, kill-n: -1}":                "want 0 to 2",
		"fault: lossy, flags: {fault-jitter: 10%}":                           "no effect",
		"fault: lossy, flags: {fault-rate: 0}":                               "rate",
		"fault: slow-link, flags: {link-latency: 0}":                         "no latency to multiply",
		"fault: slow-disk, flags: {disk-delay: 1us}":                         "0, or from 1ms",
		"fault: slow-disk, flags: {disk-delay: 0, disk-spread: 5ms}":         "needs a --disk-delay",
		"fault: none, flags: {link-loss: 100}":                               "nothing would ever arrive",
		"fault: [none, rolling], flags: {fault-target: follower}":            "takes no target",
		"fault: [none, \"leader,rolling\"], flags: {fault-target: follower}": "takes no target",
	} {
		_, err := planFile("workload: uniform, "+keys, false)
		assert.ErrorContains(t, err, want, keys)
	}
}

func TestSweepsThatArePlanned(t *testing.T) {
	for keys, want := range map[string]int{
		"workload: uniform, fault: [none, rolling, pause], flags: {fault-target: [leader, follower]}": 4,
		"workload: watch, fault: none, flags: {watchers: [0, 10]}":                                    2,
		"workload: uniform, fault: slow-link, flags: {fault-latency: [0, 5ms], fault-jitter: 10%}":    2,
		"workload: uniform, fault: lossy, flags: {fault-loss: [0, 100], fault-every: 5s}":             2,
		"workload: uniform, fault: [none, kill-n], flags: {number-nodes: [1, 3], kill-n: minority}, " +
			"exclude: [{fault: kill-n, number-nodes: 1}]": 3,
	} {
		cells, err := planFile(keys, false)
		assert.NoError(t, err, keys)
		assert.Len(t, cells, want, keys)
	}
}
