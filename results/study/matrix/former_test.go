package matrix

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const formerHead = basisHead + "fault: leader\n"

// limitsOf returns the limits of the file's only cell.
func limitsOf(t *testing.T, f *File) (all []string) {
	t.Helper()
	cells, err := f.Cells()
	require.NoError(t, err)
	for _, l := range cells[0].Limits() {
		all = append(all, fmt.Sprintf("%s %t %t %.9g", l.Measure.Name, l.Below, l.Equal, l.Limit))
	}
	return all
}

func TestTheRefusalOfAFormerKeyHasItsLimit(t *testing.T) {
	for key := range former {
		text := []byte(formerHead + "thresholds: [{where: {fault: leader}, " + key + ": 0.07}]")
		stored, err := ParseStored("m.yaml", text)
		require.NoError(t, err)
		_, err = Parse("m.yaml", text)
		_, advice, ok := strings.Cut(fmt.Sprint(err), "m.yaml:5: thresholds: "+key+" is no longer a key; write ")
		if !ok {
			t.Errorf("%s in a new file: got %v, want a refusal with the limit to write", key, err)
			continue
		}
		corrected := mustParse(t, formerHead+"thresholds: {"+advice+"}")
		if got, want := fmt.Sprint(limitsOf(t, corrected)), fmt.Sprint(limitsOf(t, stored)); got != want {
			t.Errorf("%s: got the limit %s, want that of %s: %s", advice, got, key, want)
		}
	}
}

func TestOnlyAStoredFileHasTheFormerNameOfAMeasure(t *testing.T) {
	for line, isRefused := range map[string]bool{
		"thresholds: [longest unavailability < 1s]":                         true,
		"thresholds: {limits: [p50 < 1s, Longest Unavailability < 1s]}":     true,
		"figures: [{name: a, panel: 'p50,longest unavailability'}]":         true,
		"figures: [{name: a, panel: cdf, measure: longest unavailability}]": true,
		"figures: [{name: a, panel: p50, y-label: longest unavailability}]": false,
		"thresholds: [outage of all clients < 1s, longest outage < 1s]":     false,
	} {
		text := []byte(formerHead + line)
		_, err := Parse("m.yaml", text)
		if got := strings.HasSuffix(fmt.Sprint(err), `is now called "outage of all clients"`); got != isRefused {
			t.Errorf("%s: got %v, want a refusal with today's name: %t", line, err, isRefused)
		}
		if _, err := ParseStored("m.yaml", text); err != nil {
			t.Errorf("%s in a stored file: %v", line, err)
		}
	}
}

func TestAFormerKeyNeedsANumberInItsRange(t *testing.T) {
	for entry, want := range map[string]string{
		"max_ttr_ms: -1":   "max_ttr_ms -1: want a number of at least 0",
		"max_ttr_ms: .nan": "max_ttr_ms .nan: want a number of at least 0",
		"min_ok_ratio: 95": "min_ok_ratio 95: a ratio is from 0 to 1",
	} {
		_, err := ParseStored("m.yaml", []byte(formerHead+"thresholds: {"+entry+"}"))
		if !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", entry, err, want)
		}
	}
}
