// Package site shows all runs and matrices below a directory as pages: a list to filter, sort and
// compare, and measures over time. A Site serves them, and writes the same as files.
package site

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"maps"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// A Site is what there is below a directory. It is safe for concurrent use.
type Site struct {
	mu    sync.Mutex
	index *archive.Index
	read  time.Time

	publisher *publisher     // of published
	published *archive.Index // nil before the first page

	drawer *drawer // a pointer, so that a Site stays comparable
}

// New returns the site of a directory.
func New(root string) (*Site, error) {
	x, err := archive.Open(root)
	return &Site{index: x, read: time.Now(), drawer: new(drawer)}, err
}

// fresh is how old the index may be that a page shows.
const fresh = time.Second

// Index returns what there is now.
func (s *Site) Index() (*archive.Index, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.read) < fresh {
		return s.index, nil
	}
	x, err := s.index.Refresh()
	if err == nil {
		s.index = x
		s.read = time.Now()
	}
	return s.index, err
}

// publisherOf returns the publisher of an index that Index has returned.
func (s *Site) publisherOf(x *archive.Index) *publisher {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.published != x {
		s.publisher = newPublisher(x, cmp.Or(s.publisher, new(publisher)))
		s.published = x
	}
	return s.publisher
}

//go:embed pages.html.tmpl
var pages string

//go:embed static.js
var static string

var templates = template.Must(template.New("").Funcs(canvas.PageFunctions).Funcs(template.FuncMap{
	"static": func() template.JS { return template.JS(static) },
	"join":   strings.Join,
	"cell":   cellPath,
	"day":    func(t time.Time) string { return local(t, "2006-01-02 15:04") },
}).Parse(pages))

// local formats a time as it was where the pages are made: a record has the time of the machine that made it, and
// queries are for local days.
func local(t time.Time, form string) string { return t.Local().Format(form) }

// A sheet is what the templates show.
type sheet struct {
	Title  string
	Here   string // which of the pages it is
	Static bool   // it is a file: a script filters and compares
	Links  links
	Error  string

	Query    url.Values
	Verdicts []string
	Measures []measure.Measure
	Rows     []row
	Names    []string // of the measures in each row, where a script compares them
	Found    int
	All      int
	Older    string // links to the other parts of a long list
	Newer    string
	Left     []archive.Left

	Banners  []banner
	Matrices []*archive.Matrix

	Measure measure.Measure
	Trends  []panel
	Usual   string // the flags that their titles leave out
	More    int
	tests   gateTests // of Measure

	Gated []*sheet // the first trends of each measure that the latest nights gated

	comparison []byte     // a whole page, which takes the place of the sheet
	publisher  *publisher // of a page that is served

	Warnings string // of the runs in Rows
}

// A row is a run in the list.
type row struct {
	*archive.Run
	archive.Shown
	Differs, Link string
	Data          string // its measures, for the script
}

// links are where pages are: the server has other names for them than the files.
type links struct{ Runs, Matrices, Compare string }

func linksOf(static bool) links {
	if static {
		return links{"index.html", "matrices.html", ""}
	}
	return links{"./", "matrices", "compare"}
}

// separators matches what a page's file name cannot keep of a measure's name.
var separators = regexp.MustCompile(`[^\pL\pN._]+`)

// Trends returns the page of a measure over time.
func (l links) Trends(m measure.Measure) string {
	if l.Compare == "" {
		name := separators.ReplaceAllString(strings.ReplaceAll(m.Called(), "*", "worst"), "-")
		return "trends-" + strings.TrimSuffix(name, "-") + ".html"
	}
	return "trends?measure=" + url.QueryEscape(m.Called())
}

// To returns the address of a file of a run or matrix.
func (links) To(path, file string) string {
	return (&url.URL{Path: "run/" + path + "/" + file}).EscapedPath()
}

func newSheet(title, here string, static bool) *sheet {
	return &sheet{
		Title: title, Here: here, Static: static, Links: linksOf(static), Query: url.Values{}, Measures: offeredMeasures(nil),
		Verdicts: []string{"valid", "failed", "invalid", "inconclusive", "unknown"},
	}
}

// alwaysFollowed are the measures that have a page of trends even if no run has them.
var alwaysFollowed = []string{
	"ttr", "outage", "member outage", "good during", "p50 before", "p99 before", "p99 during", "throughput",
}

// offeredMeasures returns the measures that pages offer: those of alwaysFollowed, and all that one of the runs has.
func offeredMeasures(runs []*archive.Run) (all []measure.Measure) {
	for i, m := range measure.All() {
		has := func(r *archive.Run) bool {
			isHidden := m.Name == measure.PartOutage && limitsOf(r, m) == nil // it is nearly the outage
			return i < len(r.Values) && !math.IsNaN(r.Values[i]) && !isHidden
		}
		if slices.Contains(alwaysFollowed, m.Called()) || slices.ContainsFunc(runs, has) {
			all = append(all, m)
		}
	}
	sliced := map[string]bool{}
	for _, r := range runs {
		for name, v := range r.Sliced {
			sliced[name] = sliced[name] || !math.IsNaN(v)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(sliced)) {
		if m, err := measure.Find(name); err == nil && sliced[name] {
			all = append(all, m)
		}
	}
	return all
}

func (s *sheet) render() ([]byte, error) {
	if s.comparison != nil {
		return s.comparison, nil
	}
	var b bytes.Buffer
	err := templates.ExecuteTemplate(&b, "page", s)
	return b.Bytes(), err
}

// perPage is how many runs a served page lists.
const perPage = 100

// list fills in the runs that the query wants.
func (s *sheet) list(x *archive.Index, q archive.Query, part int) {
	all := q.Select(x.Runs)
	s.Measures = offeredMeasures(x.Runs)
	s.Measure = defaultTrend(x)
	s.All = len(archive.Query{}.Select(x.Runs))
	s.Found = len(all)
	s.Left = x.Left
	for _, m := range latestMatrices(wholeMatrices(x)) {
		s.Banners = append(s.Banners, bannerOf(m))
	}
	if !s.Static {
		parts := (len(all) + perPage - 1) / perPage
		part = max(1, min(part, parts))
		all = all[min((part-1)*perPage, len(all)):min(part*perPage, len(all))]
		to := func(n int) string {
			v := url.Values{}
			for k := range s.Query {
				v.Set(k, s.Query.Get(k))
			}
			v.Set("part", strconv.Itoa(n))
			return "?" + v.Encode()
		}
		if part > 1 {
			s.Newer = to(part - 1)
		}
		if part < parts {
			s.Older = to(part + 1)
		}
	}
	differ := archive.Differences(all)
	s.Warnings = archive.WarningSummary(all)
	if s.Static {
		for _, m := range measure.All() {
			name := m.Title() + "|" + m.Unit
			if m.Higher {
				name += "|higher"
			}
			s.Names = append(s.Names, name)
		}
	}
	for i, r := range all {
		w := row{Run: r, Differs: differ[i], Link: s.Links.To(r.Path, "report.html"), Shown: r.Shown()}
		if s.Static {
			w.Data = scriptValues(r)
		}
		s.Rows = append(s.Rows, w)
	}
}

// trendsShown is how many configurations one page shows.
const trendsShown = 60

// trends fills in at most limit trends of the measure.
func (s *sheet) trends(x *archive.Index, h histories, q archive.Query, m measure.Measure, limit int) {
	s.Measure = m
	s.Measures = offeredMeasures(x.Runs)
	chosen := h.follow(q.Select(x.Runs))
	slices.SortStableFunc(chosen, func(a, b *archive.Run) int { return b.Started.Compare(a.Started) })
	series := archive.SeriesOf(chosen, m)
	s.tests = testsOf(x, m)
	s.tests.sort(series)
	s.All = len(series)
	s.More = max(0, len(series)-limit)
	series = series[:len(series)-s.More]
	var titles []string
	titles, s.Usual = titlesOf(series, shortNames(x, h))
	for i, one := range series {
		p := s.panel(one)
		p.Title = titles[i]
		p.Edits = h.edits(one)
		s.Trends = append(s.Trends, p)
	}
}

// errUnknown reports an address that is no run.
type errUnknown struct{ Path string }

func (e errUnknown) Error() string { return fmt.Sprintf("there is no run %q", e.Path) }
