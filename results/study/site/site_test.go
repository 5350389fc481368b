package site

import (
	"bytes"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/pagetest"
	"github.com/reckon-bench/reckon/results/study/archive"
)

var pictures = flag.String("pictures", "", "keep pictures of the pages in this directory, to be looked at")

const hostile = `<script>document.title="taken"</script>"'><img src=x onerror=alert(1)>`

// nights records a run of two configurations each night; one becomes slower after the twentieth.
func nights(t *testing.T, n int) (root string) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root = t.TempDir()
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range n {
		for _, fault := range []string{"leader", "pause"} {
			slower := 0.0
			if i >= 20 && fault == "leader" {
				slower = 1500
			}
			r := resultstest.ComparedLikeEtcd(rng, "etcd", slower)
			if i == 7 {
				r.TTR = []float64{math.NaN()}
			}
			r.Fault = fault
			r.Started = time.Date(2026, 11, 1+i, 2, 17, 0, 0, time.Local)
			r.Version = "etcd 3.7." + fmt.Sprint(2+i/20)
			r.Write(t, filepath.Join(root, fmt.Sprintf("%02d-%s", i, fault)))
		}
	}
	return root
}

// Nothing outside the runs is handed out, whatever is asked, and no text of a record becomes markup.
func TestStrangersGetNothing(t *testing.T) {
	root := nights(t, 2)
	write := func(path, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, path)), 0o777))
		require.NoError(t, os.WriteFile(filepath.Join(root, path), []byte(text), 0o666))
	}
	resultstest.ComparedRun{Fault: hostile, Flags: map[string]string{hostile: hostile}, Version: hostile, Edit: func(s *results.Summary) { s.Reason = hostile }}.Write(t, filepath.Join(root, "evil"))
	write("00-leader/report.html", "<title>a run</title>")
	write("00-leader/logs/n1.log", "<b>not a page</b>")
	write("00-leader/scratch/n1/secret", "data")
	write("secret", "mine")
	require.NoError(t, os.Symlink("/etc/passwd", filepath.Join(root, "00-leader", "passwd")))
	require.NoError(t, os.Symlink("../secret", filepath.Join(root, "00-leader", "inside")))
	s, err := New(root)
	require.NoError(t, err)
	server := httptest.NewServer(s.Handler())
	defer server.Close()
	get := func(path string) (int, string, http.Header) {
		r, err := http.NewRequest(http.MethodGet, server.URL, nil)
		require.NoError(t, err)
		r.URL.Opaque = path // as it is, not cleaned
		a, err := http.DefaultTransport.RoundTrip(r)
		require.NoError(t, err)
		defer a.Body.Close()
		var b strings.Builder
		_, err = fmt.Fprint(&b, readAll(t, a))
		require.NoError(t, err)
		return a.StatusCode, b.String(), a.Header
	}
	for _, path := range []string{
		"/run/secret", "/run/../secret", "/run/..%2fsecret", "/run/00-leader/../secret", "/run/00-leader/..%2f..%2f..%2fetc%2fpasswd", "/run/%2e%2e/%2e%2e/etc/passwd",
		"/run/00-leader/passwd", "/run//etc/passwd", "/run/00-leader/scratch/n1/secret", "/run/", "/run/00-leader%00/report.html", "/etc/passwd",
	} {
		status, text, _ := get(path)
		assert.GreaterOrEqual(t, status, 300, path)
		assert.NotContains(t, text, "root:", path)
		assert.NotContains(t, text, "mine", path)
		assert.NotContains(t, text, "data\n", path)
	}
	status, text, h := get("/run/00-leader/report.html")
	assert.Equal(t, 200, status, "the report")
	assert.Contains(t, text, "a run", "the report")
	assert.True(t, strings.HasPrefix(h.Get("Content-Security-Policy"), "sandbox"),
		"the report: %d %s %v", status, text, h)
	_, _, h = get("/run/00-leader/logs/n1.log")
	assert.Equal(t, "text/plain; charset=utf-8", h.Get("Content-Type"), "a log")
	assert.Equal(t, "nosniff", h.Get("X-Content-Type-Options"), "a log")
	for _, path := range []string{"/", "/trends", "/compare?run=evil&run=00-leader", "/?word=" + url.QueryEscape(hostile), "/?verdict=" + url.QueryEscape(hostile)} {
		_, text, h := get(path)
		assert.NotContains(t, text, "<script", "%s has what a record says as markup", path)
		assert.NotContains(t, text, "<img", "%s has what a record says as markup", path)
		assert.Contains(t, h.Get("Content-Security-Policy"), "default-src 'none'",
			"%s has what a record says as markup", path)
	}
	for path, want := range map[string]int{"/compare?run=evil": 400, "/compare?run=evil&run=nowhere": 404, "/?since=x": 400, "/trends?measure=x": 400, "/nowhere": 404} {
		if status, _, _ := get(path); status != want {
			t.Errorf("%s: %d, want %d", path, status, want)
		}
	}
	r, err := http.Post(server.URL, "", nil)
	require.NoError(t, err)
	r.Body.Close()
	if r.StatusCode != http.StatusMethodNotAllowed {
		t.Errorf("POST: %d", r.StatusCode)
	}
}

func readAll(t *testing.T, a *http.Response) string {
	t.Helper()
	var b strings.Builder
	buf := make([]byte, 1<<16)
	for {
		n, err := a.Body.Read(buf)
		b.Write(buf[:n])
		if err != nil {
			return b.String()
		}
	}
}

// The pages work in a browser, served and as files, and both list, filter and compare alike.
func TestPagesInABrowser(t *testing.T) {
	b := pagetest.Start(t)
	root := nights(t, 40)
	s, err := New(root)
	require.NoError(t, err)
	server := httptest.NewServer(s.Handler())
	defer server.Close()
	out := filepath.Join(t.TempDir(), "public")
	require.NoError(t, s.Export(out, false))
	for name, address := range map[string]string{
		"runs": server.URL, "trends": server.URL + "/trends", "matrices": server.URL + "/matrices", "compare": server.URL + "/compare?run=00-leader&run=30-leader",
		"files": "file://" + out + "/index.html", "files-trends": "file://" + out + "/trends-ttr.html",
	} {
		for window, w := range pagetest.Windows() {
			if w.Dark != (w.Width < 600) && *pictures == "" || testing.Short() && name != "runs" && w.Width > 600 {
				continue
			}
			t.Run(name+" "+window, func(t *testing.T) {
				p := b.Open(t, address, w)
				if *pictures != "" {
					p.Picture(filepath.Join(*pictures, "site-"+strings.ReplaceAll(name+" "+window, " ", "-")+".png"))
				}
				p.Check()
			})
		}
	}
	compared := map[string]string{}
	for name, address := range map[string]string{"served": server.URL, "files": "file://" + out + "/index.html"} {
		p := b.Open(t, address, pagetest.Window{Width: 1280})
		p.Do(chromedp.SendKeys(chromedp.CSS("[name=word]"), "pause"), chromedp.Click(chromedp.CSS(".query button")))
		const found = `document.getElementById("found").textContent`
		pagetest.Await(p, found+` == "40"`)
		p.Do(chromedp.Click(chromedp.CSS("tbody tr:nth-child(1) input")), chromedp.Click(chromedp.CSS("tbody tr:nth-child(3) input")), chromedp.Click(chromedp.CSS("#choice button")))
		const rows = `[...document.querySelectorAll("[aria-label='Measures of both'] tbody th")].map(e => e.textContent)`
		pagetest.Await(p, rows+`.includes("time to recover")`)
		if said := pagetest.Get[string](p, "document.body.textContent"); !strings.Contains(said, "simple uniform pause") {
			t.Errorf("%s: the comparison does not name its runs", name)
		}
		compared[name] = pagetest.Get[string](p,
			`[...document.querySelectorAll("[aria-label='Measures of both'] tbody tr")]
			.map(r => [...r.cells].slice(0, 3).map(c => c.textContent.trim()).join("; ")).sort().join("\n")`)
	}
	if compared["served"] != compared["files"] {
		t.Errorf("served, the comparison is\n%s\nand in files\n%s", compared["served"], compared["files"])
	}
	p := b.Open(t, server.URL+"/trends", pagetest.Window{Width: 1280})
	first := pagetest.Get[string](p, `document.querySelector(".panel").textContent`)
	assert.Contains(t, first, "leader", "the change is not shown first")
	assert.Contains(t, first, "Changed on 21 November 2026", "the change is not shown first")
	assert.Contains(t, first, "worse; etcd 3.7.2, then etcd 3.7.3", "the change is not shown first")
}

// The page calls worse what reckon compare does: by the ranks, also where both medians are equal or unbounded.
func TestComparedByRank(t *testing.T) {
	root := t.TempDir()
	side := func(name string, leaders, never int) string { // how many of 20 runs have a second leader change, and do not recover
		return resultstest.ComparedSide(t, root, name, 20, func(i int) resultstest.ComparedRun {
			r := resultstest.ComparedRun{TTR: []float64{1000 + float64(i)}, Gap: 1000, P50: 40, Rate: 90, Changes: 1}
			if i < leaders {
				r.Changes = 2
			}
			if i < never {
				r.TTR = []float64{math.NaN()}
			}
			return r
		})
	}
	good := side("good", 0, 10)
	bad := side("bad", 9, 20)
	for want, dirs := range map[string][2]string{"worse": {good, bad}, "better": {bad, good}} {
		x := &archive.Index{Root: root, Matrices: []*archive.Matrix{
			{Path: filepath.Base(dirs[1]), Started: time.Unix(2, 0)},
			{Path: filepath.Base(dirs[0]), Started: time.Unix(1, 0)},
		}}
		var s sheet
		require.NoError(t, s.compare(x, x.Matrices[0].Path, x.Matrices[1].Path)) // the list has the newer one first
		for _, name := range []string{"leader changes", "time to recover"} {
			if !regexp.MustCompile(`<h3>` + name + `</h3>.*>` + want + ` \(p .*<svg`).Match(s.comparison) {
				t.Errorf("%s is not drawn as %s", name, want)
			}
		}
		if !bytes.Contains(s.comparison, []byte("of control measures")) {
			t.Error("the page does not have the tests of each family")
		}
	}
}

func TestFilterByStatus(t *testing.T) {
	root := nights(t, 1)
	missed := func(s *results.Summary) { s.Thresholds = []check.Result{{Name: "p99 < 1s", Verdict: check.Invalid}} }
	resultstest.ComparedRun{Edit: missed}.Write(t, filepath.Join(root, "slow"))
	s, err := New(root)
	require.NoError(t, err)
	for status, n := range map[string]int{"failed": 1, "valid": 2, "inconclusive": 0} {
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/?verdict="+status, nil))
		for _, want := range []string{"<option selected>" + status, fmt.Sprintf(`"found">%d<`, n)} {
			if !strings.Contains(w.Body.String(), want) {
				t.Errorf("%s: the page lacks %s", status, want)
			}
		}
	}
}

// Pages have the time of the place where they are made, whatever that of the recording machine was, and a query for
// the day that a page shows finds the run.
func TestTimesAreLocal(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	zone := time.Local
	t.Cleanup(func() { time.Local = zone })
	time.Local = time.FixedZone("east", 2*60*60)
	root := t.TempDir()
	for i, name := range []string{"a", "b", "c"} { // after midnight here
		r := resultstest.ComparedRun{Started: time.Date(2026, 12, 1+i, 23, 30, 0, 0, time.UTC), TTR: []float64{1000}, Gap: 1000}
		r.Write(t, filepath.Join(root, name))
	}
	s, err := New(root)
	require.NoError(t, err)
	for address, want := range map[string][]string{
		"/?since=2026-12-04":   {"2026-12-04 01:30"},
		"/?until=2026-12-02":   {"2026-12-02 01:30"},
		"/trends":              {"2 December 2026 01:30", ">2 Dec<", ">4 Dec<"},
		"/compare?run=a&run=b": {"2 December 2026 01:30", "3 December 2026 01:30"},
	} {
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, address, nil))
		for _, text := range want {
			if !strings.Contains(w.Body.String(), text) {
				t.Errorf("%s does not say %q", address, text)
			}
		}
		if strings.Contains(w.Body.String(), "23:30") {
			t.Errorf("%s has the time of the recording machine", address)
		}
	}
}

// No line leads past a result in which service did not recover.
func TestTrendLineEndsAtNever(t *testing.T) {
	m, err := measure.Find("ttr")
	require.NoError(t, err)
	s := sheet{Measure: m}
	joined := regexp.MustCompile(`d="M[^"]*L[^"]*" style="[^"]*var\(--sky\)`) // a line with two points or more
	for want, values := range map[bool][]float64{true: {1000, 2000, 1000}, false: {1000, math.Inf(1), 1000}} {
		one := &archive.Series{Configuration: archive.Configuration{Args: "etcd"}}
		for i, v := range values {
			one.Points = append(one.Points, archive.Point{Runs: []*archive.Run{{}}, Started: time.Date(2026, 1, 1+i, 0, 0, 0, 0, time.UTC), Median: exact(v), Verdict: results.StatusValid})
		}
		svg := string(s.panel(one).SVG)
		assert.Equal(t, want, joined.MatchString(svg), "%v: %v", values, !want)
		assert.Contains(t, svg, "var(--sky)", "%v: %v", values, !want)
	}
}

// A change is for the worse by the ranks of the results, whatever their medians are.
func TestChangesByRank(t *testing.T) {
	for _, c := range []struct {
		measure     string
		early, late []float64 // repeated
		want        string
	}{
		{"leader changes", []float64{1}, []float64{1, 2, 1, 2, 1}, "the median is still 1, but the results tend to be worse"},
		{"leader changes", []float64{1, 2, 1, 2, 1}, []float64{1}, "the median is still 1, but the results tend to be better"},
		{"leader changes", []float64{1}, []float64{2}, "from 1 to 2 (+100 %), worse"},
		{"good", []float64{100}, []float64{100, 90, 100, 90, 100}, "the median is still 100 %, but the results tend to be worse"},
		{"ttr", []float64{1000, math.Inf(1), math.Inf(1)}, []float64{math.Inf(1)}, "at least half are still unbounded, but the results tend to be worse"},
	} {
		m, err := measure.Find(c.measure)
		require.NoError(t, err)
		at := slices.IndexFunc(measure.All(), func(o measure.Measure) bool { return o.Name == m.Name })
		var all []*archive.Run
		for i := range 120 {
			of := c.early
			if i >= 60 {
				of = c.late
			}
			values := make([]float64, len(measure.All()))
			values[at] = of[i%len(of)]
			r := &archive.Run{Started: time.Date(2026, 1, 1+i, 0, 0, 0, 0, time.UTC), Args: []string{"etcd"}, Verdict: results.StatusValid, Values: values}
			all = slices.Insert(all, 0, r)
		}
		series := archive.SeriesOf(all, m)
		if len(series[0].Changes) != 1 {
			t.Errorf("%s, %v then %v: changes %+v", c.measure, c.early, c.late, series[0].Changes)
			continue
		}
		s := sheet{Measure: m}
		got := s.change(series[0], series[0].Changes[0])
		assert.Equal(t, c.want, got.Text, "%s, %v then %v", c.measure, c.early, c.late)
		assert.Equal(t, strings.HasSuffix(c.want, "worse"), got.Worse, "%s, %v then %v", c.measure, c.early, c.late)
	}
}

// The stored name of the outage of all clients means another measure if somebody types it.
func TestTheDefaultTrendCanBeTheOutageOfAllClients(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	const rule = "outage of all clients < 5s"
	resultstest.ComparedRun{
		Flags: map[string]string{"threshold": rule}, TTR: []float64{1000}, Gap: 1000,
		Edit: func(s *results.Summary) { s.Thresholds = []check.Result{{Name: rule, Verdict: check.Valid}} },
	}.Write(t, filepath.Join(root, "run"))
	s, err := New(root)
	require.NoError(t, err)
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/trends", nil))
	got := matches(`<option value="([^"]+)" selected>`, w.Body.String())
	if want := []string{"outage of all clients"}; !slices.Equal(got, want) {
		t.Errorf("got the measure %q, want %q", got, want)
	}
}
