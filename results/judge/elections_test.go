package judge

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/reckontest/judgetest"
	"github.com/reckon-bench/reckon/results"
)

func TestElectionsOutliveTheLogs(t *testing.T) {
	t.Parallel()
	dir := judgetest.Record(t, 1000) // it has no logs
	r, err := readRecord(dir)
	require.NoError(t, err)
	stored, _ := r.summarise(nil, nil)
	stored.Elections = []results.Election{{Leader: "n1", Detection: 1000}}
	older := stored
	older.Definitions--
	otherOutage := older
	otherOutage.Unavailability.LongestGap++
	for i, tc := range []struct {
		stored results.Summary
		want   []results.Election
	}{{stored, stored.Elections}, {older, stored.Elections}, {otherOutage, nil}} {
		require.NoError(t, dir.WriteSummary(tc.stored))
		r, err = readRecord(dir)
		require.NoError(t, err)
		if got, _ := r.summarise(nil, nil); !slices.Equal(got.Elections, tc.want) {
			t.Errorf("case %d: got %v, want %v", i, got.Elections, tc.want)
		}
	}
}
