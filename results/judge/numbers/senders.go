package numbers

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// DropClientOutages removes the outages of all clients' reads, or of their writes, that only repeat the outages of
// single clients. That is the case if some clients sent no such operation at the time, and all that did were down for
// both kinds. The record then does not show that the others would have failed.
func (r *record) DropClientOutages(all []results.Downtime) []results.Downtime {
	ofOneKind := func(d results.Downtime) bool { return d.Scope == results.OfAll && d.Kind != "" }
	clients := r.Info.ClientsIn(r.H)
	if r.Info.LocalReads || len(clients) < 2 || !slices.ContainsFunc(all, ofOneKind) {
		return all
	}
	due := dueTimes(r)
	byTime := newDowntimeIndex(all)
	return slices.DeleteFunc(all, func(d results.Downtime) bool {
		if !ofOneKind(d) {
			return false
		}
		senders := 0
		for _, client := range clients {
			times := due[[2]string{client, d.Kind}]
			// An operation that is due just before the end may be the one whose answer ends the outage.
			i, _ := slices.BinarySearch(times, d.From)
			if i == len(times) || times[i] >= d.To()-history.MinOutageMillis/1e3 {
				continue
			}
			if !wasDownThroughout(r, client, d, byTime) {
				return false
			}
			senders++
		}
		return senders > 0 && senders < len(clients)
	})
}

// dueTimes returns the sorted due times of the load's operations, by client and kind.
func dueTimes(r *record) map[[2]string][]float64 {
	due := map[[2]string][]float64{}
	for i, o := range r.H.Rows() {
		if o.Stage == history.Load {
			client, _ := r.H.Hosts(i)
			key := [2]string{client, r.kindOf(i, o)}
			due[key] = append(due[key], r.Since(o.Due))
		}
	}
	for _, times := range due {
		slices.Sort(times)
	}
	return due
}

// wasDownThroughout reports whether an outage of all operations of the client or its region covers nearly all of d.
func wasDownThroughout(r *record, client string, d results.Downtime, outages *downtimeIndex) bool {
	return slices.ContainsFunc(outages.touching(d.Span()), func(o results.Downtime) bool {
		ofClient := o.Scope == results.OfClient && o.Of == client
		ofRegion := o.Scope == results.OfRegion && o.Of == r.Info.Regions[client]
		total := o.Kind == "" && !o.Possibly
		return (ofClient || ofRegion) && total && results.Overlap(d.Span(), o.Span()) >= results.MinPartShare*d.Length
	})
}
