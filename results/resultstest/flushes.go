package resultstest

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"regexp"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// flushFigure finds what a page lets readers point to in the figure of disk flushes, once for each width of window.
var flushFigure = regexp.MustCompile(`aria-describedby="flushes-caption" data-live="([^"]*)"`)

// A pointer is what the page says of one member: Values[i] at At[i] seconds. Nil interrupts the line.
type pointer struct {
	Name   string     `json:"n"`
	At     []float64  `json:"x"`
	Values []*float64 `json:"v"`
}

// Flushes holds what a page lets readers point to in the figure of disk flushes against the members' own counts. It
// returns a line for each value that is wrong.
func Flushes(h *history.History, info summary.Info, page string) []string {
	c := newRecount(h, info)
	c.flushes(page)
	return c.wrong
}

// flushes holds the figure of disk flushes against the members' own counts, an instant after the other.
func (rc *recount) flushes(page string) {
	if rc.start == 0 {
		return // nothing was drawn
	}
	samples := map[string][]history.Event{}
	for _, e := range rc.h.Events {
		if e.Kind == history.Metrics {
			samples[e.Subject] = append(samples[e.Subject], e)
		}
	}
	figures := flushFigure.FindAllStringSubmatch(page, -1)
	if figures == nil {
		figures = [][]string{{"", "[{}]"}} // right if no member has flushed anything
	}
	for _, f := range figures {
		var panels []struct {
			Read []pointer `json:"r"`
		}
		if err := json.Unmarshal([]byte(html.UnescapeString(f[1])), &panels); err != nil || len(panels) != 1 {
			rc.wrong = append(rc.wrong, fmt.Sprintf("the figure of disk flushes has %d panels: %v", len(panels), err))
			return
		}
		shown := map[string]pointer{}
		for _, r := range panels[0].Read {
			if shown[r.Name] = r; samples[r.Name] == nil {
				rc.wrong = append(rc.wrong, "the figure of disk flushes has "+r.Name+", which has no metrics")
			}
		}
		for member, all := range samples {
			rc.flushesOf(member, all, shown[member])
		}
	}
}

// flushesOf looks at an instant in the middle of every two samples.
func (rc *recount) flushesOf(member string, all []history.Event, shown pointer) {
	for i := range len(all) - 1 {
		at := max(all[i].At, rc.start)/2 + min(all[i+1].At, rc.end)/2
		if min(all[i+1].At, rc.end)-max(all[i].At, rc.start) < 4*time.Millisecond {
			continue // the figure has times in milliseconds
		}
		want := rc.flushAt(all, i)
		got := math.NaN()
		for k := range max(0, len(shown.At)-1) {
			s := rc.seconds(at)
			a := shown.Values[k]
			b := shown.Values[k+1]
			if shown.At[k] > s || s >= shown.At[k+1] || a == nil || b == nil {
				continue
			}
			if got = *a; *a != *b {
				got = math.Inf(1) // it is a level from one sample to the next
			}
		}
		if math.IsNaN(want) != math.IsNaN(got) || math.Abs(got-want) > 1e-4*want {
			rc.wrong = append(rc.wrong, fmt.Sprintf("a flush of %s took %v ms at %.3f s, recounted %v", member, got, rc.seconds(at), want))
		}
	}
}

// flushAt returns how many milliseconds the flushes took, on average, that were under way between a sample and the next:
// those that the member counted next, since it last had counted any. It is NaN if the process ended before.
// It is also NaN if the member was paused then, or half a second earlier.
func (rc *recount) flushAt(all []history.Event, i int) float64 {
	const flushes, process = "etcd_disk_wal_fsync_duration_seconds", "process_start_time_seconds"
	as := func(k, other int) bool { return all[k].Data[process] == all[other].Data[process] }
	from := i
	to := i + 1
	for from > 0 && as(from-1, i) && all[from-1].Data[flushes+"_count"] == all[i].Data[flushes+"_count"] {
		from--
	}
	for to < len(all)-1 && as(to, i) && all[to].Data[flushes+"_count"] == all[i].Data[flushes+"_count"] {
		to++
	}
	n := all[to].Data[flushes+"_count"] - all[from].Data[flushes+"_count"]
	took := all[to].Data[flushes+"_sum"] - all[from].Data[flushes+"_sum"]
	if !as(to, i) || n <= 0 || took <= 0 {
		return math.NaN()
	}
	pauses := 0
	for _, e := range rc.h.Events {
		switch {
		case e.Subject != all[i].Subject || e.State != history.Paused:
		case e.Kind == history.Held && e.At < all[to].At:
			pauses++
		case e.Kind == history.Released && e.At <= all[from].At-time.Second/2:
			pauses--
		}
	}
	if pauses > 0 {
		return math.NaN()
	}
	return 1e3 * took / n
}
