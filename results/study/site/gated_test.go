package site

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// twoNights returns an index with two repeats of the faults a to e. The second night has these changes.
func twoNights(t *testing.T, changes ...index.Change) *archive.Index {
	x := &archive.Index{Root: t.TempDir()}
	for _, night := range []int{2, 1} {
		m := &archive.Matrix{Path: fmt.Sprint(night), Name: "nightly.yaml", Gated: "p50"}
		m.Started = time.Date(2027, 1, night, 2, 17, 0, 0, time.UTC)
		x.Matrices = append(x.Matrices, m)
		for cell := range strings.FieldsSeq("a1 a2 b1 b2 c1 c2 d1 d2 e1 e2") {
			x.Runs = append(x.Runs, &archive.Run{
				Path: path.Join(m.Path, index.CellsDir, cell), Matrix: m.Path, Started: m.Started,
				Seed: uint64(len(x.Runs)), Args: []string{"etcd", cell[:1]},
				Verdict: results.StatusValid, Outcome: results.StatusValid,
				Values: slices.Repeat([]float64{100}, len(measure.All())),
			})
		}
	}
	x.Matrices[0].Baseline = &index.Baseline{Gate: true, Changes: changes}
	return x
}

// firstPage returns the site's first page up to the list of runs.
func firstPage(t *testing.T, x *archive.Index) string {
	s := newSheet("Runs", "runs", true)
	s.list(x, archive.Query{}, 0)
	s.gatedTrends(x, historiesOf(x))
	content, err := s.render()
	require.NoError(t, err)
	above, _, _ := strings.Cut(string(content), "<form")
	return above
}

// matches returns the first group of each match.
func matches(pattern, text string) (all []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

func TestTheFirstPageBeginsWithWhatRegressed(t *testing.T) {
	page := firstPage(t, twoNights(t,
		index.Change{Cell: "e1", ShortName: "E", MeasureName: "p99", State: index.ChangeWorse, Regression: true},
		index.Change{Cell: "a1", ShortName: "A", MeasureName: "max", State: index.ChangeWorse, Advisory: true},
		index.Change{Cell: "c2", ShortName: "C", MeasureName: "p50", State: index.ChangePassed},
		index.Change{Cell: "d2", ShortName: "D", MeasureName: "p50", State: index.ChangeUndecided, Unknown: true},
	))
	for pattern, want := range map[string][]string{
		`<li><a href="run/2/cells/(..)/`:            {"e1", "d2"},
		`"gated"><h2>[^<]*<small><a href="([^"]*)"`: {"trends-p99.html", "trends-p50.html"},
		`<h2 title[^>]*>([^<]*)`:                    {"E ", "A", "etcd b", "D ", "C", "A"},
		`"tag \w+">(\w+)`:                           {"worse", "undecided"},
		`>(all \d+ trends)<`:                        {"all 5 trends", "all 5 trends"},
		// A worse or undecided point links to the run that was drawn, and others to their oldest.
		`<a (?:xlink:)?href="run/2/cells/(..)/report.html"[^>]*>\s*<title`: {"e1", "a2", "b2", "d2", "c2", "a2"},
	} {
		if got := matches(pattern, page); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", pattern, got, want)
		}
	}
}

func TestTheFirstPageHasTheTitlesOfTheTrendPages(t *testing.T) {
	page := firstPage(t, twoNights(t, index.Change{Cell: "a1", MeasureName: measure.Errors}))
	if got := matches(`"gated"><h2>(\w+)`, page); !slices.Equal(got, []string{"unanswered"}) {
		t.Errorf("got the measures %q, want unanswered", got)
	}
}

func TestABannerCountsTheRowsThatItLeavesOut(t *testing.T) {
	worse := index.Change{Cell: "a1", MeasureName: "p50", Regression: true}
	page := firstPage(t, twoNights(t, slices.Repeat([]index.Change{worse}, bannerRows+2)...))
	got := strings.Count(page, `<li><a href="run/`)
	assert.Equal(t, bannerRows, got, "want %d and a count of the other two", bannerRows)
	assert.Contains(t, page, "and 2 more", "want %d and a count of the other two", bannerRows)
}

func TestShortNamesOfSeveralFilesBeginWithTheFile(t *testing.T) {
	x := twoNights(t, index.Change{Cell: "a1", ShortName: "A", MeasureName: "p50"})
	x.Matrices[1].Name = "other.yaml"
	x.Matrices[1].Baseline = &index.Baseline{Changes: []index.Change{{Cell: "b1", ShortName: "A", MeasureName: "p50"}}}
	want := map[string]string{"etcd a": "nightly.yaml: A", "etcd b": "other.yaml: A"}
	if got := shortNames(x, historiesOf(x)); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAnUnfilteredListIsServedWithTrends(t *testing.T) {
	x := twoNights(t, index.Change{Cell: "a1", MeasureName: "p50"})
	s := &Site{index: x, read: time.Now().Add(time.Hour)} // it is never read again
	for address, want := range map[string]bool{"/": true, "/?word=a": false} {
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, address, nil))
		if got := strings.Contains(w.Body.String(), `<section class="gated">`); got != want {
			t.Errorf("%s: got trends: %t, want %t", address, got, want)
		}
	}
}

func TestAPublishedRunWithoutFiguresSaysThatItRegressed(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	root := t.TempDir()
	out := filepath.Join(t.TempDir(), "public")
	resultstest.ComparedRun{}.Write(t, filepath.Join(root, "1", index.CellsDir, "c"))
	x := &index.Index{Version: index.Version, Cells: index.Cells([]*matrix.Cell{{Name: "c"}})}
	worse := index.Change{Configuration: x.Cells[0].Configuration(nil), Cell: "c", Regression: true}
	x.Baseline = &index.Baseline{Changes: []index.Change{worse}}
	content, err := json.Marshal(x)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(root, "1", index.IndexFile), content, 0o666))
	require.NoError(t, os.WriteFile(filepath.Join(root, "1", index.MatrixFile), nil, 0o666))
	s, err := New(root)
	require.NoError(t, err)
	require.NoError(t, s.Export(out, false))
	page, err := os.ReadFile(filepath.Join(out, runsDir, "1", index.CellsDir, "c", results.ReportFile))
	require.NoError(t, err)
	if !strings.Contains(string(page), `aria-label="Regression"`) {
		t.Error("the run's page has no notice of the regression")
	}
}

func TestOnlyALargeChangePointComesBeforeTheOrderOfTheGate(t *testing.T) {
	var series []*archive.Series
	for i, after := range []float64{101, 100, 50} {
		series = append(series, &archive.Series{
			Points:  []archive.Point{{Runs: []*archive.Run{{Path: fmt.Sprint(i)}}}},
			Changes: []archive.Change{{Before: exact(100), After: exact(after)}},
		})
	}
	want := []*archive.Series{series[2], series[1], series[0]}
	gateTests{"1": {rank: 0}, "0": {rank: 1}, "2": {rank: 2}}.sort(series)
	if !slices.Equal(series, want) {
		t.Errorf("got %v, want %v", series, want)
	}
}

func TestTitlesSayWhatWasHit(t *testing.T) {
	series := []*archive.Series{
		{Configuration: archive.Configuration{Args: "etcd kill-n", Flags: []string{"rate=5"}}, Hit: conditions.LeaderHit},
		{Configuration: archive.Configuration{Args: "etcd kill-n", Flags: []string{"rate=5"}}, Hit: conditions.FollowerHit},
		{Configuration: archive.Configuration{Args: "etcd none", Flags: []string{"rate=5"}}},
	}
	for want, shortNames := range map[string]map[string]string{
		"[etcd kill-n: hits on the leader etcd kill-n: hits on a follower etcd none] rate=5": nil,
		"[kill-n: hits on the leader kill-n: hits on a follower etcd none rate=5] ":          {"etcd kill-n rate=5": "kill-n"},
	} {
		titles, usualFlags := titlesOf(series, shortNames)
		if got := fmt.Sprintf("%v %s", titles, usualFlags); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

var exact = measure.Measure{}.ReadingOf
