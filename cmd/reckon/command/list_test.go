package command

import (
	"cmp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// The list fits a terminal, and has every registration with all that is said of it.
func TestListFitsATerminal(t *testing.T) {
	var out strings.Builder
	listFull(&out, cli.AllRegistrations())
	for line := range strings.Lines(out.String()) {
		if utf8.RuneCountInString(strings.TrimRight(line, "\n")) > 80 {
			t.Errorf("more than 80 columns: %s", line)
		}
	}
	all := strings.Join(strings.Fields(out.String()), " ")
	for _, x := range cli.AllRegistrations() {
		entry := nameAndAliases(x) + " " + x.Doc
		if len(x.Forms) > 0 {
			entry += " to run a different one: " + strings.Join(x.Forms, " or ")
		}
		if entry = strings.TrimSpace(entry + " " + cli.FlagNames(x.Flags)); !strings.Contains(all, entry) {
			t.Errorf("not in the list: %s", entry)
		}
	}
}

func TestListMeasures(t *testing.T) {
	var out strings.Builder
	listMeasures(&out)
	for line := range strings.Lines(out.String()) {
		if utf8.RuneCountInString(strings.TrimRight(line, "\n")) > 80 {
			t.Errorf("more than 80 columns: %s", line)
		}
	}
	all := strings.Join(strings.Fields(out.String()), " ")
	for _, m := range measure.All() {
		unit, _ := m.Axis(0)
		name, meaning := measureEntry(m)
		found, err := measure.Find(name)
		assert.NoError(t, err)
		assert.Equal(t, m.Name, found.Name)
		assert.Contains(t, name+meaning, m.Called())
		if entry := name + " " + cmp.Or(unit, "count") + " " + m.Doc; !strings.Contains(all, entry) {
			t.Errorf("not in the list: %s", entry)
		}
	}
}

func TestListHasOneLinePerArgument(t *testing.T) {
	var out strings.Builder
	listSummaries(&out, cli.AllRegistrations())
	items := 0
	for line := range strings.Lines(out.String()) {
		if utf8.RuneCountInString(strings.TrimRight(line, "\n")) > 80 {
			t.Errorf("more than 80 columns: %s", line)
		}
		if strings.HasPrefix(line, "  ") {
			items++
		}
	}
	if want := len(cli.AllRegistrations()); items != want {
		t.Errorf("%d lines for %d arguments", items, want)
	}
}
