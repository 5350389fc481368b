package judge

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
)

const liesTable = "testdata/planted.md" // has the tables of lies

var evidence = testenv.Path("docs/studies/evidence.md") // has the totals

// compareTable compares the tables and the totals with those of the rows, or writes them with -update.
func compareTable(t *testing.T, table map[string]*row) {
	tables, all := liesPage(table)
	compareFile(t, liesTable, func(string) string { return tables })
	compareFile(t, evidence, all.total)
}

// compareFile wants the file to be as now makes it of what it is; with -update it is written.
func compareFile(t *testing.T, path string, now func(string) string) {
	have, err := os.ReadFile(path)
	require.NoError(t, err)
	golden.Check(t, path, now(string(have)))
}

// A tally counts lies, and has the entries of harmless that they fall under.
type tally struct {
	told, caught int
	of           []string
}

func (t *tally) add(r *row) {
	t.told = t.told + r.told
	t.caught = t.caught + r.caught
}

// total returns the page with the counts of all lies in its sentence about them.
func (t *tally) total(page string) string {
	sentence := regexp.MustCompile(`Of [\d,]+ errors, [\d,]+ were found. The other [\d,]+ change`)
	return sentence.ReplaceAllString(page, fmt.Sprintf("Of %s errors, %s were found. The other %s change",
		human.Count(t.told), human.Count(t.caught), human.Count(t.told-t.caught)))
}

// liesPage returns the page: by reason the fields whose lies may stay valid, and by record all lies;
// and the counts of all.
func liesPage(table map[string]*row) (string, tally) {
	var all tally
	reasons := map[string]*tally{}
	records := map[string]*tally{}
	at := func(m map[string]*tally, key string) *tally {
		if m[key] == nil {
			m[key] = &tally{}
		}
		return m[key]
	}
	for _, key := range slices.Sorted(maps.Keys(table)) {
		r := table[key]
		class, field, _ := strings.Cut(key, " ")
		all.add(r)
		at(records, class).add(r)
		if r.harmless == "" {
			continue
		}
		entry, _ := excuse(lie{class: class, field: field})
		why := at(reasons, r.harmless)
		why.add(r)
		if !slices.Contains(why.of, entry) {
			why.of = append(why.of, entry)
		}
	}
	for _, why := range reasons {
		slices.Sort(why.of)
	}
	var b strings.Builder
	b.WriteString(`# Errors planted in recorded runs

[How reckon's verdicts are tested](../../../docs/studies/evidence.md#damaged-records) says how they are planted. ` + "`make lies LIES=-update`" + ` writes this page, and the totals there.

## Errors that may go unnoticed

`)
	byReason := human.NewMarkdownTable("record and field", "found", "why the others are harmless")
	for _, why := range slices.SortedFunc(maps.Keys(reasons), func(x, y string) int { return strings.Compare(reasons[x].of[0], reasons[y].of[0]) }) {
		r := reasons[why]
		byReason.AddRow(fieldsOf(r.of), fmt.Sprintf("%d of %d", r.caught, r.told), why)
	}
	b.WriteString(byReason.String())
	b.WriteString(`
## All errors, by kind of record

The name of an operation (` + "`op`" + `) has its phase, kind and outcome, that of a pass its command, phase and outcome. ` + "`run`" + ` are errors on which
many operations agree: a dead member answers, answers come sooner than the links allow, a client's clock is ahead, an expired lease's key
stays, and the like.

`)
	byRecord := human.NewMarkdownTable("record", "found")
	for _, class := range slices.Sorted(maps.Keys(records)) {
		byRecord.AddRow(human.MarkdownCode(class), fmt.Sprintf("%d of %d", records[class].caught, records[class].told))
	}
	b.WriteString(byRecord.String())
	return b.String(), all
}

// fieldsOf joins entries of harmless: each kind of record, with all of its fields.
func fieldsOf(entries []string) string {
	var b strings.Builder
	last := ""
	for _, entry := range entries {
		record, field, _ := strings.Cut(entry, " ")
		switch {
		case record == last:
			b.WriteString(", ")
		case last != "":
			b.WriteString("; ")
		}
		if record != last {
			fmt.Fprintf(&b, "`%s` ", record)
		}
		b.WriteString(strings.Replace(field, "*", "(anything)", 1))
		last = record
	}
	return b.String()
}
