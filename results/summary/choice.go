package summary

import (
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// ofLoad returns the outages that clients had, but for those by chance. The answer begins with the first.
func ofLoad(s results.Summary) []results.Downtime {
	load := joined(slices.DeleteFunc(slices.Clone(s.Findings.Outages), func(d results.Downtime) bool {
		return d.Scope == results.OfMember || d.Chance != ""
	}))
	worstFirst(load)
	return load
}

// worstFirst moves the outage to the front that the answer begins with, where that is not the longest. It is that of all
// clients, if these were down several times or among overlapping faults, and in all at least half as long. Else it is that
// of writes or reads, if it was about as long as the other's and they were down for longer in all.
func worstFirst(load []results.Downtime) {
	sum := func(d results.Downtime) float64 { return total(alike(load, d)) }
	for i, d := range load {
		first := load[0]
		wider := d.Scope == results.OfAll && (d.Kind == "" || first.Scope != results.OfAll)
		all := wider && (len(alike(load, d)) > 1 || crowded(d)) && 2*sum(d) >= sum(first)
		other := d.Scope == first.Scope && d.Of == first.Of && d.Kind != "" && first.Kind != "" &&
			d.Length >= results.AsGood*first.Length && sum(d) > sum(first)
		if !d.Possibly && !same(d, first) && (all || other) {
			copy(load[1:i+1], load[:i])
			load[0] = d
		}
	}
}

// widest returns the first outage of all operations, else of all reads or writes, else of anybody.
func widest(all []results.Downtime) results.Downtime {
	for _, kinds := range [][]string{{"", readsAndWrites}, {"reads", "writes"}} {
		for _, d := range all {
			if d.Scope == results.OfAll && !d.Possibly && slices.Contains(kinds, d.Kind) {
				return d
			}
		}
	}
	return all[0]
}

// readsAndWrites is the kind of an outage of both, where members answer reads alone and only writes count for all.
const readsAndWrites = "reads and writes"

// joined returns the outages with those of all writes and of all reads as one, if all of them were at the same times.
func joined(load []results.Downtime) []results.Downtime {
	var both []results.Downtime
	for i, a := range load {
		with := slices.IndexFunc(load, func(b results.Downtime) bool {
			together := results.Overlap(a.Span(), b.Span())
			return b.Scope == results.OfAll && b.Kind != "" && b.Kind != a.Kind && (a.Answered > 0) == (b.Answered > 0) &&
				together >= results.AsGood*max(a.Length, b.Length)
		})
		switch {
		case a.Scope != results.OfAll || a.Kind == "":
			both = append(both, a)
		case with < 0:
			return load
		case with > i:
			a.Kind = readsAndWrites
			both = append(both, a)
		}
	}
	return both
}

// same reports whether both outages are of the same operations.
func same(a, b results.Downtime) bool {
	return a.Scope == b.Scope && a.Of == b.Of && a.Kind == b.Kind && a.Possibly == b.Possibly
}

func alike(all []results.Downtime, as results.Downtime) (some []results.Downtime) {
	for _, d := range all {
		if same(d, as) {
			some = append(some, d)
		}
	}
	return some
}

// peers reports whether the outages are of the same operations of two clients, or of two regions.
func peers(a, b results.Downtime) bool {
	return a.Scope == b.Scope && a.Of != b.Of && a.Kind == b.Kind && a.Possibly == b.Possibly
}
