package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

func TestTerminalBreaksLinesBetweenWords(t *testing.T) {
	long := strings.Repeat("linearizable ", 20) + "end"
	card := scorecard.Card{Status: headline.Invalid, Headline: long, Rows: []scorecard.Row{
		{Label: "note", Detail: long}, {Label: "durable", Value: "invalid", Detail: long, Level: scorecard.Failure},
	}}
	card.Phases.Rows = []scorecard.TableRow{{Label: "excess p50", Cells: []string{"1 ms", "2 ms", "3 ms"}, Note: long}}
	var piped, wrapped, coloured strings.Builder
	cardPrinter{out: &piped}.print(card)
	cardPrinter{out: &wrapped, width: 80}.print(card)
	cardPrinter{out: &coloured, colour: true}.print(card)
	if !slices.Equal(strings.Fields(piped.String()), strings.Fields(wrapped.String())) {
		t.Errorf("wrapping changed the words:\n%s", &wrapped)
	}
	for line := range strings.SplitSeq(wrapped.String(), "\n") {
		if len(line) > 80 {
			t.Errorf("%d columns: %s", len(line), line)
		}
	}
	assert.NotContains(t, piped.String(), "\x1b", "in a pipe %q, in colour %q", &piped, &coloured)
	assert.Contains(t, coloured.String(), "\x1b[1;31mINVALID", "in a pipe %q, in colour %q", &piped, &coloured)
}

func TestMarkStaysWithItsCheck(t *testing.T) {
	row := scorecard.Row{Label: "checks", Value: "✓ replicas  ✗ durable  ? kibishii  - linearizable  ✓ recovers"}
	for width := 36; width < 90; width++ {
		var out strings.Builder
		cardPrinter{out: &out, width: width}.printRow(row, valueWidth)
		for check := range strings.SplitSeq(row.Value, "  ") {
			if !strings.Contains(out.String(), check) {
				t.Fatalf("%q is split at %d columns:\n%s", check, width, &out)
			}
		}
	}
	if page := row.UnbrokenValue(); strings.Count(page, "\u00a0") != 5 {
		t.Errorf("a page gets %q", page)
	}
}

func TestMeasuredValuesOfThresholdsAreAligned(t *testing.T) {
	var out strings.Builder
	cardPrinter{out: &out}.print(scorecard.Card{Status: headline.Valid, Thresholds: []scorecard.Row{
		{Label: "threshold", Value: "✓ p50 < 1s", Detail: "42 ms"},
		{Label: "threshold", Value: "✓ missed SLO during < 20%", Detail: "42 %"},
	}})
	const want = "  threshold         ✓ p50 < 1s                 42 ms\n" +
		"  threshold         ✓ missed SLO during < 20%  42 %\n"
	if !strings.Contains(out.String(), want) {
		t.Errorf("got\n%s\nwant\n%s", &out, want)
	}
}
