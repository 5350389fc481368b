package summary

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestDroppedOutagesCountAsUnlisted(t *testing.T) {
	writes := results.Downtime{Scope: results.OfAll, Kind: "writes", From: 1, Length: 640, Unlisted: 1, UnlistedFor: 500}
	client := results.Downtime{Scope: results.OfClient, Of: "c1", From: 1, Length: 5000}
	dropped := writes
	possible := writes
	dropped.From = 3
	dropped.Length = 565
	possible.From = 5
	possible.Possibly = true
	listed := []results.Downtime{client, writes}
	countDroppedOutages(listed, append(slices.Clone(listed), dropped, possible))
	if got := listed[1]; got.Unlisted != 2 || got.UnlistedFor != 1065 {
		t.Errorf("writes: %d unlisted outages of %v ms, want 2 of 1065 ms", got.Unlisted, got.UnlistedFor)
	}
	if got := listed[0]; got.Unlisted != 0 || got.UnlistedFor != 0 {
		t.Errorf("c1 lost no outage, but has %d unlisted ones of %v ms", got.Unlisted, got.UnlistedFor)
	}
}
