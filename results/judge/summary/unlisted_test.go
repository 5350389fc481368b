package summary

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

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
	got := listed[1]
	assert.Equal(t, 2, got.Unlisted, "writes")
	assert.Equal(t, 1065.0, got.UnlistedFor, "writes")
	got = listed[0]
	assert.Zero(t, got.Unlisted, "c1 lost no outage, but has %d unlisted ones of %v ms", got.Unlisted, got.UnlistedFor)
	assert.Zero(t, got.UnlistedFor,
		"c1 lost no outage, but has %d unlisted ones of %v ms", got.Unlisted, got.UnlistedFor)
}
