package report

import (
	"cmp"
	"encoding/xml"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

var pictures = flag.String("pictures", "", "keep the rendered scenes in this directory, to be looked at")

// render makes a run's directory of the scene.
func render(t testing.TB, dir string, h *history.History, info summary.Info, checks []check.Result) *results.Dir {
	t.Helper()
	require.NoError(t, os.RemoveAll(dir))
	d, err := results.Create(dir)
	require.NoError(t, err)
	require.NoError(t, d.WritePlan(results.PlanFile{Seed: info.Seed}))
	s := summary.Of(h, info, checks)
	require.NoError(t, d.WriteSummary(s))
	require.NoError(t, Render(d, h, s, info))
	return d
}

// TestScenes renders every kind of run there is, and checks what must hold for every page.
func TestScenes(t *testing.T) {
	small := resultstest.Scene{Ops: 6000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}
	large := resultstest.Scene{Ops: 100_000, Duration: 60 * time.Second, Seed: 2, Outage: 1300 * time.Millisecond}
	for name, s := range map[string]struct {
		run    func() (*history.History, summary.Info)
		checks []check.Result
		want   []string
	}{
		"leader":  {small.Run, resultstest.Checks, []string{"valid", "killed n2", "reckon rerun .", "1.3"}},
		"dense":   {large.Run, resultstest.Checks, []string{"valid", "darker: more"}},
		"invalid": {small.Run, []check.Result{resultstest.StaleRead(), resultstest.Checks[1]}, []string{"invalid", "Evidence: linearizable", "read 7: 0000000003"}},
		"flaps":   {small.Flaps, resultstest.Checks, []string{"intermittent-full", "a link cut", "pause: stopped n1"}},
		"harness": {small.Vanished, resultstest.Checks, []string{"harness", "operations vanished: c1 sent 6010, 6000 are on record", "Detail of &lt;b&gt;a failure&lt;/b&gt;"}},
		"down":    {small.Down, resultstest.Checks, []string{"Longest outage ≥", "not over when the load ended"}},
		"regions": {small.Regions, resultstest.Checks, []string{"path c2&gt;n3, planned 118ms, delays by only 0.04 ms", "class=\"wrong\"", "84.0", "5% lost"}},
		"crowd":   {small.Crowd, resultstest.Checks, []string{"300 of 870 paths were measured", "furthest from the plan"}},
		"none":    {small.None, nil, []string{"Nothing was checked", "No fault was planned"}},
		"empty":   {func() (*history.History, summary.Info) { return &history.History{}, summary.Info{} }, nil, []string{"The load never started"}},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "dense" || name == "crowd" {
				testenv.Long(t)
			}
			t.Parallel()
			dir := t.TempDir()
			if *pictures != "" {
				dir = filepath.Join(*pictures, name)
			}
			h, info := s.run()
			d := render(t, dir, h, info, s.checks)
			b, err := os.ReadFile(d.Path(results.ReportFile))
			require.NoError(t, err)
			checkPage(t, d, string(b), s.want)
		})
	}
}

// checkPage: the page says what it must, refers to nothing outside the directory, and its elements
// are closed.
func checkPage(t *testing.T, d *results.Dir, page string, want []string) {
	for _, w := range want {
		if !strings.Contains(page, w) {
			t.Errorf("the page does not say %q", w)
		}
	}
	if m := regexp.MustCompile(`https?://|//[a-z]|\bsrc=|@import|url\([^#]`).FindString(page); m != "" {
		t.Errorf("the page refers to something outside: %q", m)
	}
	for _, m := range regexp.MustCompile(`href="([^"#]+)"`).FindAllStringSubmatch(page, -1) {
		if _, err := os.Stat(d.Path(filepath.FromSlash(m[1]))); err != nil {
			t.Errorf("the page links to what is not there: %v", err)
		}
	}
	for _, junk := range []string{"NaN", "%!", "&lt;nil&gt;", "Inf"} {
		if strings.Contains(page, junk) {
			t.Errorf("the page contains %q", junk)
		}
	}
	wellFormed(t, page)
}

// wellFormed walks the page's elements: each that is opened is closed, in order.
func wellFormed(t *testing.T, page string) {
	void := map[string]bool{"meta": true, "br": true}
	var open []string
	page, _, _ = strings.Cut(page, "<script>") // which comes last
	page += "</body></html>"
	d := xml.NewDecoder(strings.NewReader(page))
	d.Strict = false
	d.Entity = xml.HTMLEntity
	for {
		token, err := d.RawToken()
		if err == io.EOF {
			break
		}
		require.NoError(t, err)
		switch e := token.(type) {
		case xml.StartElement:
			if !void[e.Name.Local] {
				open = append(open, e.Name.Local)
			}
		case xml.EndElement:
			require.NotEmpty(t, open)
			require.Equal(t, e.Name.Local, open[len(open)-1])
			open = open[:len(open)-1]
		}
	}
	if len(open) > 0 {
		t.Errorf("elements are left open: %v", open)
	}
}

func TestTheSameInputGivesTheSameBytes(t *testing.T) {
	s := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: time.Second}
	h, info := s.Flaps()
	checks := []check.Result{resultstest.StaleRead()}
	a := filepath.Join(t.TempDir(), "a")
	b := filepath.Join(t.TempDir(), "b")
	render(t, a, h, info, checks)
	render(t, b, h, info, checks)
	files := 0
	require.NoError(t, filepath.WalkDir(a, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		rel, err := filepath.Rel(a, path)
		require.NoError(t, err)
		one, err := os.ReadFile(path)
		require.NoError(t, err)
		two, err := os.ReadFile(filepath.Join(b, rel))
		require.NoError(t, err)
		if string(one) != string(two) {
			t.Errorf("%s differs", rel)
		}
		files++
		return nil
	}))
	if files < 12 {
		t.Errorf("only %d files", files)
	}
}

// Every leader and every operation of a proof is on the page or counted below the table.
func TestTablesSayWhatTheyLeaveOut(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: time.Second}.Run()
	for i := range 30 {
		h.Events = append(h.Events, history.NewLeads(fmt.Sprint("n", 1+i%2), uint64(4+i)).When(resultstest.LoadAt+time.Duration(600*(i+35))*time.Millisecond))
	}
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	stale := resultstest.StaleRead()
	stale.Evidence = slices.Repeat(stale.Evidence, 9)
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, []check.Result{stale})
	b, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	kept, err := d.ReadSummary()
	require.NoError(t, err)
	for table, all := range map[string]int{"Leaders": len(kept.Leaders.List), "Operations that prove the verdict": len(kept.Checks[0].Evidence)} {
		_, rows, _ := strings.Cut(string(b), `aria-label="`+table+`"`)
		rows, after, _ := strings.Cut(rows, "</table></div>")
		more := 0
		if _, err := fmt.Sscanf(after, "<p>And %d more", &more); err != nil {
			t.Errorf("%s: %v", table, err)
		}
		listed := strings.Count(rows, "<tr>") - 1
		assert.Equal(t, all, listed+more, table)
		assert.GreaterOrEqual(t, listed, 20, table)
	}
}

// What is kept suffices to draw again: the summary that is read renders the same page as the one
// that was written.
func TestRenderFromWhatIsKept(t *testing.T) {
	s := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: time.Second}
	h, info := s.Run()
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, []check.Result{resultstest.StaleRead()})
	first, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	kept, err := d.ReadSummary()
	require.NoError(t, err)
	require.NoError(t, Render(d, h, kept, info))
	again, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	if string(first) != string(again) {
		t.Error("the pages differ")
	}
}

func TestNumbersReadWell(t *testing.T) {
	for x, want := range map[float64]float64{0.013: 0.01, 1: 1, 1.9: 1, 30.7: 20, 50: 50, 99: 50} {
		if got := canvas.NiceBelow(x); fmt.Sprint(float32(got)) != fmt.Sprint(want) {
			t.Errorf("niceBelow(%v) = %v; want %v", x, got, want)
		}
	}
	for x, want := range map[float64]float64{0.013: 0.02, 1: 1, 1.1: 2, 30: 50, 0: 1} {
		if got := canvas.Nice(x); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("nice(%v) = %v; want %v", x, got, want)
		}
	}
}

// BenchmarkSummariseAndRender is the part of a run's aftermath that is this package's, checks
// excluded.
func BenchmarkSummariseAndRender(b *testing.B) {
	for _, n := range []int{10_000, 100_000} {
		b.Run(fmt.Sprintf("ops=%d", n), func(b *testing.B) {
			h, info := resultstest.Scene{Ops: n, Duration: 60 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}.Run()
			d, err := results.Create(filepath.Join(b.TempDir(), "run"))
			require.NoError(b, err)
			for b.Loop() {
				require.NoError(b, Render(d, h, summary.Of(h, info, resultstest.Checks), info))
			}
		})
	}
}

// A run recovers as slowly as from its slowest injection. Where nothing was asked of the store after an
// injection, it is not said never to have.
func TestSlowestRecovery(t *testing.T) {
	ms := func(v float64) *float64 { return &v }
	for _, c := range []struct {
		name      string
		u         results.Unavailability
		injection int
		ms        float64
	}{
		{"nothing injected", results.Unavailability{}, -1, 0},
		{"nothing was asked afterwards", results.Unavailability{TTR: []*float64{nil}, Censored: []bool{false}}, -1, 0},
		{"the second of three, of which one was not asked after", results.Unavailability{TTR: []*float64{ms(30), ms(550), nil}, Censored: make([]bool, 3)}, 1, 550},
		{"censored", results.Unavailability{TTR: []*float64{ms(30), nil, ms(9)}, Censored: []bool{false, true, false}}, 1, math.Inf(1)},
	} {
		injection, ms := c.u.Slowest()
		assert.Equal(t, c.injection, injection, "%s: want injection %d, %v ms", c.name, c.injection, c.ms)
		assert.Equal(t, c.ms, ms, "%s: want injection %d, %v ms", c.name, c.injection, c.ms)
	}
}
