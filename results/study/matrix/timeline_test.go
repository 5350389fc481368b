package matrix

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

const timelineMatrix = "system: etcd\ntopology: simple\nworkload: uniform\nfault: timeline\nflags:\n  faults: "

// randomEntry returns one entry of a timeline, as a line and in YAML.
func randomEntry(rng *rand.Rand) (line, yaml string) {
	kinds := []struct{ line, yaml string }{
		{"kill", "leader"},
		{"kill-n", "kill-n"},
		{"pause target=n1,n2", "pause, target: [n1, n2]"},
		{"leader signal=term queue=q", "leader-kill, queue: q, with: {signal: term}"},
		{"cut from=n1 both-ways", "cut, with: {fault-from: n1, both-ways: true}"},
		{`lossy netem="delay 5ms loss 1%"`, "lossy, with: {netem: delay 5ms loss 1%}"},
		{"isolate when='term > 2'", "isolate, when: term > 2"},
	}
	kind := kinds[rng.IntN(len(kinds))]
	line = kind.line
	yaml = kind.yaml
	for _, key := range []string{"at", "for"} {
		if rng.IntN(3) > 0 {
			seconds := 1 + rng.IntN(20)
			line += fmt.Sprintf(" %s=%ds", key, seconds)
			yaml += fmt.Sprintf(", %s: %d", key, seconds)
		}
	}
	return line, "{fault: " + yaml + "}"
}

func describeSchedule(p *plan.Plan) string {
	text := fmt.Sprintln(p.Flags["faults"])
	for _, s := range p.Injections {
		text += fmt.Sprintln(s.From, s.To, s.Fault, s.Name, s.Queue, s.Once)
	}
	return text
}

func TestLineFileAndMatrixGiveTheSamePlan(t *testing.T) {
	path := filepath.Join(t.TempDir(), "faults")
	ofFlag := func(value string) *plan.Plan {
		args := plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "timeline"}
		p, err := plan.New(args, plan.Flags{"faults": {value}})
		require.NoError(t, err)
		return p
	}
	ofFile := func(content string) *plan.Plan {
		require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
		return ofFlag(path)
	}
	ofMatrix := func(value string) *plan.Plan {
		f, cells := parsed(t, timelineMatrix+value+"\n  allow-overlap: true")
		require.NoError(t, f.Plan(cells))
		if len(cells) != 1 {
			t.Fatalf("%s: got %d cells, want 1", value, len(cells))
		}
		return cells[0].Plan()
	}
	for seed := range uint64(25) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var lines, entries []string
		for range 1 + rng.IntN(4) {
			line, entry := randomEntry(rng)
			lines = append(lines, line)
			entries = append(entries, entry)
		}
		line := strings.Join(lines, "; ")
		list := "\n    - " + strings.Join(entries, " # a comment\n    - ")
		first := ofFlag(line)
		if len(first.Injections) != len(lines) {
			t.Errorf("%s: got %d injections, want one for each entry", line, len(first.Injections))
		}
		for form, p := range map[string]*plan.Plan{
			"a final semicolon":    ofFlag(line + ";"),
			"a figure's label":     ofFlag(conditions.TimelineText(first.Flags["faults"][0])),
			"a file of lines":      ofFile(strings.Join(lines, "\n")),
			"a YAML file":          ofFile(list),
			"a matrix's line":      ofMatrix(strconv.Quote(line)),
			"a matrix's lines":     ofMatrix("|\n    " + strings.Join(lines, "\n    ")),
			"a matrix's list":      ofMatrix(list),
			"a list of such lists": ofMatrix("[[" + strings.Join(entries, ", ") + "]]"),
		} {
			if got, want := describeSchedule(p), describeSchedule(first); got != want {
				t.Errorf("seed %d, %s: got\n%swant\n%s", seed, form, got, want)
			}
		}
	}
}

func TestEndlessTimelineIsRefused(t *testing.T) {
	_, err := Parse("m.yaml", []byte(timelineMatrix+"&a [{fault: pause, with: *a}]"))
	assert.ErrorContains(t, err, "nested too deeply", "want an error about the nesting")
}

func TestFaultAliasesNameTheSameCell(t *testing.T) {
	cells, err := planFile("workload: uniform, fault: [kill, pause], exclude: {fault: pause}", false)
	require.NoError(t, err)
	if got := cells[0].Args.Fault; got != "leader" {
		t.Errorf("got the fault %s, want leader", got)
	}
}

func TestFaultsImplyTheFaultTimeline(t *testing.T) {
	for _, tc := range []struct{ text, want string }{
		{"flags: {faults: pause}", "timeline"},
		{"flags: {faults: pause}\nfault: [none, timeline]", "none timeline"},
		{"fault: none\ninclude: {flags: {faults: pause}}", "none timeline"},
		{"flags: {faults: lossy}\ninclude: {fault: leader, flags: {faults: pause}}", "timeline leader"},
		{"fault: reset,timeline\nflags: {faults: lossy}\ninclude: {flags: {faults: pause}}",
			"reset,timeline reset,timeline"},
	} {
		_, cells := parsed(t, "system: etcd\ntopology: simple\nworkload: uniform\n"+tc.text)
		var got []string
		for _, c := range cells {
			got = append(got, c.Args.Fault)
		}
		if strings.Join(got, " ") != tc.want {
			t.Errorf("%q: got the faults %q, want %s", tc.text, got, tc.want)
		}
	}
}

func TestPlanWarningsComeOnce(t *testing.T) {
	for _, tc := range []struct{ value, want string }{
		{"leader at=2s at=9s", "at is given more than once"},
		// Each node leads in one of the three repeats.
		{"leader; pause at=20s target=n1", "pause tests nothing"},
		{"leader; pause at=20s target=n2", "pause tests nothing"},
		{"leader; pause at=20s target=n3", "pause tests nothing"},
	} {
		f, cells := parsed(t, timelineMatrix+tc.value+"\n  rate: [10, 20]\nrepeats: 3")
		require.NoError(t, f.Plan(cells))
		got := f.PlanWarnings()
		if assert.Len(t, got, 1, "%s: want one warning with %q", tc.value, tc.want) {
			assert.Contains(t, got[0], tc.want, "%s: want one warning with %q", tc.value, tc.want)
		}
	}
}

func TestOurMatricesHaveNoPlanWarnings(t *testing.T) {
	t.Chdir(testenv.Path())
	examples, _ := filepath.Glob("examples/*.yaml")
	nightly, _ := filepath.Glob("scripts/nightly*.yaml")
	require.NotEmpty(t, examples, "want some of each")
	require.NotEmpty(t, nightly, "want some of each")
	for _, path := range append(examples, nightly...) {
		if slices.Contains([]string{"gossip.yaml", "search.yaml", "timeline.yaml"}, filepath.Base(path)) {
			continue // these are not matrices
		}
		f, err := Read(path)
		require.NoError(t, err)
		cells, err := f.Cells()
		require.NoError(t, err)
		require.NoError(t, f.Plan(cells))
		if got := f.PlanWarnings(); got != nil {
			t.Errorf("%s: got the warnings %q, want none", path, got)
		}
	}
}
