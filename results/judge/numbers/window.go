package numbers

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/results"
)

// The code in window*.go divides a load into the windows of a figure over time, so that no window before a fault shows
// the fault's effect. Times are in seconds since the load started.
//
// Start with Divide.

// WindowEdges are where each window begins, and where the last one ends.
type WindowEdges []float64

// A WindowSize is the usual length of a window, and the least. A rate over a sliver would be noise.
type WindowSize struct{ Width, Shortest float64 }

// DivideLoad returns the windows between two times. One begins at each of the sorted starts, unless the one before
// would be too short. To allow that, a window next to a start or to an end may be shorter, or up to 50 % longer.
func DivideLoad(from, to float64, size WindowSize, starts []float64) WindowEdges {
	edges := WindowEdges{from}
	for k, end := range slices.Concat(starts, []float64{to}) {
		end = min(end, to)
		begin := edges[len(edges)-1]
		if end-begin < size.Shortest {
			continue
		}
		n := int(math.Round((end - begin) / size.Width))
		if begin == from && k < len(starts) { // the odd window is the first, not the one before the fault
			begin = end - float64(n)*size.Width
		}
		for i := 1; i < n; i++ {
			edges = append(edges, begin+float64(i)*size.Width)
		}
		edges = append(edges, end)
	}
	return edges
}

// tolerance is larger than the rounding error of an edge.
const tolerance = 1e-9

// EvenWindows returns windows of exactly that width. It leaves out an incomplete last one.
func EvenWindows(from, to, width float64) WindowEdges {
	edges := WindowEdges{from}
	for i := 1.0; from+i*width <= to+tolerance; i++ {
		edges = append(edges, from+i*width)
	}
	return edges
}

// Count returns the number of windows.
func (e WindowEdges) Count() int { return max(0, len(e)-1) }

// Length returns how long the i-th window is.
func (e WindowEdges) Length(i int) float64 { return e[i+1] - e[i] }

// Index returns the window into which the time falls, and whether there is one.
func (e WindowEdges) Index(t float64) (int, bool) {
	i := sort.SearchFloat64s(e, t+tolerance) - 1
	return i, i >= 0 && i < e.Count()
}

// AxisEnd returns the planned end of a load if it ended about then, so that an axis ends at 30 and not at 30.0004.
func AxisEnd(actual, planned float64) float64 {
	if math.Abs(actual-planned) < planned/50 {
		return planned
	}
	return actual
}

// An Onset is when a fault began. It affects the operations that were due since inFlightFrom and had not yet returned.
type Onset struct{ At, inFlightFrom float64 }

// Onsets are those of one run, in order.
type Onsets []Onset

// NewOnsets returns the onsets of a run whose faults began at those times. It skips one that began less than apart
// seconds after another.
func NewOnsets(times []float64, apart float64, u results.Unavailability) (all Onsets) {
	flight := max(results.JustThen, *cmp.Or(u.Usual, new(0.0))/1e3)
	for _, at := range slices.Sorted(slices.Values(times)) {
		wasDown := func(o results.Outage) bool { return o.At[0] < at-flight && at-flight < o.At[1] }
		switch {
		case len(all) == 0:
			all = append(all, Onset{at, 0})
		case at-all[len(all)-1].At < apart:
		case slices.ContainsFunc(u.Outages, wasDown): // what waits then is an earlier fault's
			all = append(all, Onset{at, at})
		default:
			all = append(all, Onset{at, at - flight})
		}
	}
	return all
}

// TimeOf returns the time at which an operation counts: when it was due, or when a fault caught it in flight.
func (all Onsets) TimeOf(due, returned float64) float64 {
	next := sort.Search(len(all), func(i int) bool { return all[i].At > due })
	if next < len(all) && all[next].inFlightFrom <= due && all[next].At <= returned {
		return all[next].At
	}
	return due
}
