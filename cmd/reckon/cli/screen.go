// Package cli has what all commands share: the arguments of a run and their flags, the terminal and its prompt, the
// exit statuses, and output that appears whole or not at all.
package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/runner"
)

// A Screen shows the progress of a run: one line that is kept up to date on a terminal, plain lines
// elsewhere. Notes, such as an injected fault, are lines of their own on both.
type Screen struct {
	out      io.Writer
	width    func() int               // of the terminal
	bar      *progressbar.ProgressBar // nil if out is not a terminal
	phase    history.PhaseName
	lastLine time.Time

	// Since the last line, or the last second of a bar.
	latencies runner.Latencies
	from      runner.Progress
	rate      string
}

// plainInterval is the time between two progress lines if the output is not a terminal.
const plainInterval = 5 * time.Second

// New returns a screen on out.
func New(out *os.File) *Screen {
	return newScreen(out, term.IsTerminal(int(out.Fd())), func() int { return width(out) })
}

// width returns how many characters a line of the terminal has; 80 where that is not known.
func width(out *os.File) int {
	if w, _, err := term.GetSize(int(out.Fd())); err == nil && w >= 20 {
		return w
	}
	return 80
}

const (
	barWidth = 10
	// barMargin is the rest of the line without its text: spaces, the percentage and a column for the cursor.
	barMargin = 12
)

func newScreen(out io.Writer, live bool, width func() int) *Screen {
	s := &Screen{out: out, width: width}
	if live {
		s.bar = progressbar.NewOptions(1000,
			progressbar.OptionSetWriter(out), progressbar.OptionSetWidth(barWidth), progressbar.OptionClearOnFinish(),
			progressbar.OptionSetPredictTime(false), progressbar.OptionSetElapsedTime(false), progressbar.OptionSpinnerType(14),
			progressbar.OptionThrottle(50*time.Millisecond),
		)
	}
	return s
}

// Update shows the progress.
func (s *Screen) Update(p runner.Progress) {
	for _, n := range p.Notes {
		s.print("  " + n)
	}
	s.latencies.Merge(p.Latencies)
	if s.bar != nil {
		if p.Elapsed-s.from.Elapsed >= time.Second || p.Phase != s.from.Phase {
			s.updateRate(p)
		}
		s.bar.Describe(Truncate(s.progressLine(p), s.width()-barWidth-barMargin))
		if p.Total > 0 {
			_ = s.bar.Set(int(min(999, 1000*p.Elapsed/p.Total))) // a bar that cannot be drawn is no loss
		} else {
			_ = s.bar.RenderBlank()
		}
		return
	}
	if p.Phase != s.phase || (p.Phase == "load" && time.Since(s.lastLine) >= plainInterval) {
		s.phase = p.Phase
		s.lastLine = time.Now()
		s.updateRate(p)
		s.print(s.progressLine(p))
	}
}

// updateRate updates the rate and the p99 latency from what happened since it was last called.
func (s *Screen) updateRate(p runner.Progress) {
	s.rate = "- ops/s"
	if took := p.Elapsed - s.from.Elapsed; p.Phase == s.from.Phase && took > 0 {
		s.rate = fmt.Sprintf("%.0f ops/s", float64(p.OK-s.from.OK)/took.Seconds())
	}
	s.rate += "  p99 -"
	if q := s.latencies.Quantile(0.99); q > 0 {
		s.rate = strings.TrimSuffix(s.rate, "-") + human.Duration(q)
	}
	s.from = p
	s.latencies = runner.Latencies{}
}

func (s *Screen) print(line string) {
	line = history.Printable(line)
	if s.bar != nil {
		_ = s.bar.Clear()
		line = Fit(line, s.width())
	}
	fmt.Fprintln(s.out, line)
}

// Close clears the line of progress.
func (s *Screen) Close() {
	if s.bar != nil {
		_ = s.bar.Clear()
	}
}

// progressLine returns the line: phase, elapsed time, failed operations, operations per second, p99, leader, active
// faults. A narrow terminal cuts off its end.
func (s *Screen) progressLine(p runner.Progress) string {
	parts := []string{fmt.Sprintf("%-7s %5.1fs", p.Phase, p.Elapsed.Seconds())}
	if p.Total > 0 {
		parts[0] += fmt.Sprintf("/%.0fs", p.Total.Seconds())
		if n := p.Failed + p.Unknown; n > 0 {
			parts = append(parts, fmt.Sprintf("%d failed, %d unknown", p.Failed, p.Unknown))
		}
		parts = append(parts, s.rate)
	}
	if p.Leader != "" {
		parts = append(parts, fmt.Sprintf("%s leads term %d", p.Leader, p.Term))
	} else if p.Phase == "load" && !p.Leaderless {
		parts = append(parts, "no leader")
	}
	if len(p.InEffect) > 0 {
		parts = append(parts, "injected: "+strings.Join(p.InEffect, "; "))
	}
	return history.Printable(strings.Join(parts, "  "))
}
