package report

import (
	"errors"
	"fmt"
	"os"
	"path"
	"runtime"
	"slices"
	"sync"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/show/figure"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// Render draws the plots and writes the report. From the directory it reads the logs and which files exist. The same
// input gives the same bytes.
func Render(d *results.Dir, h *history.History, s results.Summary, info summary.Info) error {
	if err := d.MakeDir(results.PlotsDir); err != nil {
		return fmt.Errorf("render report: %w", err)
	}
	drawn := drawAll(figure.All(h, s, info))
	var errs []error
	for _, f := range drawn {
		errs = append(errs, f.write(d))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("render report: %w", err)
	}
	if err := newPage(d, h, s, info, drawn).write(d, h); err != nil {
		return fmt.Errorf("render report: %w", err)
	}
	return nil
}

// A drawing is a figure rendered in every format.
type drawing struct {
	*canvas.Figure
	inlined string
	files   map[string][]byte // by format
	err     error
}

// drawAll draws the figures on all CPUs. Figures share only read-only data.
func drawAll(figs []*canvas.Figure) []*drawing {
	out := make([]*drawing, len(figs))
	var wg sync.WaitGroup
	slots := make(chan struct{}, runtime.GOMAXPROCS(0))
	for i, f := range figs {
		out[i] = &drawing{Figure: f}
		wg.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			out[i].draw()
		})
	}
	wg.Wait()
	return out
}

// draw renders the figure for the page, and for its files.
func (d *drawing) draw() {
	width := canvas.Column
	if d.Wide {
		width = canvas.Page
	}
	if !inOverview(d.Figure) {
		onPage := *d.Figure
		// The overview has lanes for faults and leaders.
		onPage.Faults = nil
		onPage.Leaders = nil
		d.inlined = onPage.Inline()
	}
	d.files = map[string][]byte{"svg": d.Figure.SVG(width)}
	// PDF and PNG take most of a short run's CPU time, so reckon's own tests leave them out unless they look at them.
	if os.Getenv("RECKON_TEST_FIGURES") == "svg" {
		return
	}
	var pdfErr, pngErr error
	d.files["pdf"], pdfErr = d.Figure.PDF(width)
	d.files["png"], pngErr = d.Figure.PNG(width)
	d.err = errors.Join(pdfErr, pngErr)
}

// formats returns the formats in which the figure was drawn.
func (d *drawing) formats() []string {
	return slices.DeleteFunc([]string{"svg", "pdf", "png"}, func(kind string) bool { return d.files[kind] == nil })
}

// write writes the figure's files to the run's directory. Its error includes that of draw.
func (d *drawing) write(dir *results.Dir) error {
	err := d.err
	for _, kind := range d.formats() {
		err = errors.Join(err, dir.WriteFile(path.Join(results.PlotsDir, d.Name+"."+kind), d.files[kind]))
	}
	return err
}

// Write writes the report of a judged run, or a placeholder if that suffices.
func Write(r *summary.Record, s results.Summary, info summary.Info) error {
	if scorecard.PlaceholderSuffices(r.Dir, r.File, s) {
		return scorecard.WritePlaceholder(r.Dir, s)
	}
	return Render(r.Dir, r.History, s, info)
}
