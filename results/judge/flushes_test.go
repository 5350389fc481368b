package judge

import (
	"fmt"
	"html"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// Whatever a page says of a flush is held against the members' own counts: another time or member, or none, is found.
func TestWrongFlushesAreFound(t *testing.T) {
	dir := copied(t, "testdata/recorded/timeline")
	_, err := testJudge.Conclude(dir)
	require.NoError(t, err)
	h, info, err := summary.Read(dir)
	require.NoError(t, err)
	text, err := os.ReadFile(dir.Path(results.ReportFile))
	require.NoError(t, err)
	page := string(text)
	if wrong := resultstest.Flushes(h, info, page); len(wrong) > 0 {
		t.Fatalf("without a lie: %q", wrong)
	}
	figures := regexp.MustCompile(`aria-describedby="flushes-caption" data-live="[^"]*"`) // for wide and for narrow windows
	if len(resultstest.Flushes(h, info, figures.ReplaceAllString(page, ""))) == 0 {
		t.Error("not found: a page without the figure")
	}
	figure := figures.FindString(page)
	lies := []string{strings.Replace(figure, "n1", "n2", 1), strings.Replace(figure, "n1", "n9", 1)}
	for _, values := range regexp.MustCompile(`"v":\[[^]]*\]`).FindAllString(html.UnescapeString(figure), -1) {
		numbers := strings.Split(strings.Trim(values[4:], "[]"), ",")
		for i, number := range numbers {
			numbers[i] = "1" + number
			lies = append(lies, strings.Replace(figure, html.EscapeString(values), html.EscapeString(fmt.Sprintf(`"v":[%s]`, strings.Join(numbers, ","))), 1))
			numbers[i] = number
		}
	}
	if len(lies) < 20 {
		t.Errorf("only %d lies were told", len(lies))
	}
	for _, lie := range lies {
		if lie == figure {
			t.Fatal("no lie was told")
		}
		if len(resultstest.Flushes(h, info, strings.ReplaceAll(page, figure, lie))) == 0 {
			t.Errorf("not found: %s instead of %s", lie, figure)
		}
	}
}
