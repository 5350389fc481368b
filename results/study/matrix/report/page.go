package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

//go:embed page.html.tmpl
var pageSource string

// pageTemplate is parsed on first use: every process of a run is this program, and starts it.
var pageTemplate = sync.OnceValue(func() *template.Template { return ParsePage("") })

// ParsePage parses the templates of a matrix's page, with further definitions that may use them. It panics on an error.
func ParsePage(definitions string) *template.Template {
	own := template.FuncMap{
		"sparkline": sparkline, "imageURL": imageURL, "link": link, "hasLongWord": longWord.MatchString,
	}
	return template.Must(template.New("page").Funcs(canvas.PageFunctions).Funcs(own).Parse(pageSource + definitions))
}

// longWord matches a word that would make its column too wide, such as a path. Only such a word may be broken.
var longWord = regexp.MustCompile(`[^ -]{16}`)

// A sheet is the data of the page's template.
type sheet struct {
	X               *index.Index
	Title, Meaning  string
	Status          headline.Status
	Usual           string // the flags that titles leave out
	Tiles           []tile
	NotPassed, More []line  // the cells that are not valid: the first, and the rest
	Unlisted        int     // how many more there are
	Images, Folded  []Image // the file's own figures
	Overview        []Image
	Curves          []Image // the figures that follow the overview
	Linked          []Image // without their data
	Table           *Table
	TableRows       []Row
	Rows            string // the dimension whose values are the rows of panels
	Walls           []wall
	Runs            []line
	Facts           [][2]string
}

// An Image is a figure of the matrix.
type Image struct {
	Path, Title, Caption string
	Data                 template.URL
}

// ShownImages returns the figures that a page shows unfolded.
func ShownImages(x *index.Index) []Image {
	s := sheet{X: x}
	s.addImages()
	return slices.Concat(s.Images, s.Overview, s.Curves)
}

// addImages sorts the figures into those that the page shows, and those that it only links.
func (s *sheet) addImages() {
	for _, name := range s.X.Figures {
		if slices.Contains(s.X.Unlinked, name) {
			continue
		}
		title, caption, _ := strings.Cut(s.X.Captions[name], "\n")
		figure := Image{Path: name, Title: cmp.Or(title, name), Caption: caption}
		s.Linked = append(s.Linked, figure)
		if s.X.Drawings[name] == nil || slices.Contains(s.X.Hidden, name) {
			continue
		}
		figure.Data = imageURL(s.X.Drawings[name])
		switch {
		case plotspec.IsOverview(name):
			s.Overview = append(s.Overview, figure)
		case len(s.Overview) > 0:
			s.Curves = append(s.Curves, figure)
		default:
			s.Images = append(s.Images, figure)
		}
	}
}

// imageURL returns the drawing as the source of an image, in which a browser runs no script.
func imageURL(svg []byte) template.URL {
	return template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg))
}

type tile struct{ Name, Value, Class string }

// A line is a cell in a list.
type line struct {
	Title, Link, Class, Label, Why, Found string
	Cell                                  *index.Cell
}

// A wall is a panel of verdicts: a square for each run.
type wall struct {
	Title []string
	Rows  []wallRow
}

type wallRow struct {
	Label   string
	Squares []square
}

type square struct{ Class, Link, Title, Sign string }

// How much the page shows unfolded.
const (
	notPassedShown = 20
	imagesShown    = 6
)

// maxListed is the largest number of runs that the page shows one by one, and of rows in any table.
const maxListed = 1000

// pageWith returns index.html: a single file that links only to the runs and files beside it.
func pageWith(x *index.Index, t *Table) ([]byte, error) {
	s := sheet{
		X: x, Usual: x.Usual(), Title: title(x), Meaning: pageMeanings[x.Worst()], Tiles: pageTiles(x),
		Status: headline.StatusWith(x.Verdict, x.Worst()), Table: t, Facts: pageFacts(x),
	}
	if x.GateLeads() { // its headline says why
		s.Meaning = ""
	} else if s.Status == headline.Failed {
		s.Meaning = "No guarantee was violated, but a measure missed its threshold or got worse."
	}
	s.addImages()
	s.Images, s.Folded = splitAt(s.Images, imagesShown)
	s.TableRows, _ = splitAt(t.Rows, maxListed)
	titleOf := x.ShortTitles()
	notPassed, unlisted := splitAt(x.NotPassed(), maxListed)
	s.NotPassed, s.More = splitAt(newLines(notPassed, titleOf), notPassedShown)
	s.Unlisted = len(unlisted)
	if n := len(x.Cells); n > 0 && n <= maxListed {
		ps := panels(x, t.Configurations)
		s.Rows = rowDimension(x, t.Configurations)
		s.Walls = walls(ps, titleOf)
		s.Runs = newLines(x.Cells, titleOf)
	}
	var b bytes.Buffer
	err := pageTemplate().Execute(&b, s)
	return b.Bytes(), err
}

// splitAt returns up to n elements, and the rest.
func splitAt[T any](all []T, n int) (first, rest []T) {
	n = min(n, len(all))
	return all[:n], all[n:]
}

// pageMeanings say what each verdict means for a matrix.
var pageMeanings = map[results.Status]string{
	results.StatusValid:   "No check found an unexpected violation.",
	results.StatusInvalid: "In at least one cell a check failed, or planted damage was not detected. Those cells are listed below with their reasons.",
	results.StatusInconclusive: "At least one run failed a validity check, and is listed below with the reason. " +
		"No other run was invalid.",
	results.StatusUnknown: "Not a pass: at least one cell or comparison was undecided or was not run.",
}

// pageTiles returns the tiles with the counts of verdicts.
func pageTiles(x *index.Index) []tile {
	tiles := []tile{{"cells", fmt.Sprint(len(x.Cells)), ""}}
	for _, s := range index.CountStatuses(x.Cells) {
		tiles = append(tiles, tile{s.Label, fmt.Sprint(s.N), s.Outcome.String()})
	}
	return append(tiles, tile{"took", took(x.Took).String(), ""})
}

// signs distinguish verdicts without colours.
var signs = map[string]string{"valid": "", "missed": "–", "invalid": "✕", "harness": "!", "unknown": "?", "open": "·"}

// walls returns the panels of verdicts.
func walls(ps []*panel, titleOf func(*index.Cell) string) (all []wall) {
	for _, p := range ps {
		w := wall{Title: p.Title}
		for _, r := range p.rows {
			row := wallRow{Label: r.label}
			for _, c := range r.group.Cells {
				row.Squares = append(row.Squares, newSquare(c, titleOf))
			}
			w.Rows = append(w.Rows, row)
		}
		all = append(all, w)
	}
	return all
}

func newSquare(c *index.Cell, titleOf func(*index.Cell) string) square {
	l := newLine(c, titleOf)
	q := square{Class: l.Class, Link: l.Link, Title: l.Title + ": " + l.Label, Sign: signs[l.Class]}
	if l.Why != "" && l.Class != "valid" {
		q.Title += ": " + index.Shorten(l.Why)
	}
	return q
}

func newLines(cells []*index.Cell, titleOf func(*index.Cell) string) (all []line) {
	for _, c := range cells {
		all = append(all, newLine(c, titleOf))
	}
	return all
}

// newLine returns the cell as a line of a list.
func newLine(c *index.Cell, titleOf func(*index.Cell) string) line {
	l := line{Title: titleOf(c), Cell: c}
	if c.State != index.Finished {
		l.Class = "open"
		l.Label = "not run yet"
		if c.State == index.Interrupted {
			l.Label = "interrupted"
			l.Link = index.CellsDir + "/" + c.Name + "/"
		} else if c.State == index.NotRun {
			l.Label = string(c.State)
			l.Why = c.NotRun + ": " + c.Refusal
		}
		return l
	}
	o := c.Outcome
	l.Label, l.Why, l.Link, l.Found = c.StatusLabel(), o.Cause(), link(c), c.Findings().Brief()
	status := headline.StatusWith(c.Verdict(), c.Worst())
	l.Class = status.Outcome().String()
	if status == headline.Failed {
		l.Class = "missed"
	}
	if c.MustFail {
		l.Label += " (must fail)"
	}
	if n := len(o.Attempts); n > 0 {
		l.Why = strings.TrimSpace(l.Why + fmt.Sprintf(" It took %d attempts.", n+1))
	}
	return l
}

// pageFacts returns how the matrix was run.
func pageFacts(x *index.Index) [][2]string {
	f := [][2]string{
		{"file", x.File}, {"sha256", x.Sum}, {"seed", fmt.Sprint(x.Seed)}, {"started", x.Started.Format(time.RFC3339)},
		{"cells at a time", fmt.Sprint(x.Jobs)}, {"reckon", x.Reckon},
	}
	if x.Shard.Of > 1 {
		f = append(f, [2]string{"shard", fmt.Sprintf("%s, %d of %d cells", x.Shard, len(x.Cells), x.All)})
	}
	for _, d := range x.Dimensions {
		f = append(f, [2]string{d.Name, strings.Join(d.Values, ", ")})
	}
	return f
}

// took returns seconds as a duration, rounded to the second.
func took(s float64) time.Duration { return time.Duration(s * 1e9).Round(time.Second) }
