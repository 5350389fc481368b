package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// maxFlagColumns bounds the table's width. A file with many included combinations sets dozens of flags.
const maxFlagColumns = 4

// addSettings adds the arguments and the flags of the file.
func (t *Table) addSettings(dims []matrix.Dimension) {
	dims = slices.Clone(dims)
	for i, d := range dims {
		dims[i].Alias = t.aliases[d.Name]
	}
	names := t.newColumn("name", func(g *index.Group) Entry { return Entry{Text: g.Cells[0].Label} })
	if !names.isEmpty() {
		t.Columns = append(t.Columns, names)
	}
	flags := map[string]bool{}
	for _, g := range t.Rows {
		for name := range g.Cells[0].Flags {
			flags[name] = true
		}
	}
	var argColumns, varying []Column
	var scoped, inSections []string
	for _, name := range slices.Concat(matrix.Kinds(), slices.Sorted(maps.Keys(flags))) {
		c := t.settingColumn(name)
		scope := ""
		if flags[name] {
			scope = t.scopeOf(c)
		}
		if scope != "" {
			scoped = append(scoped, name)
		}
		switch {
		case c.isConstant() && flags[name]:
			t.Settings = append(t.Settings, c.Heading+"="+c.Entries[0].Text)
		case c.isConstant():
			t.Settings = append(t.Settings, c.Entries[0].Text)
		case name == "topology" && t.isConstantInSections(c):
			inSections = append(inSections, name)
		case flags[name] && t.isConstantInSections(c):
			inSections = append(inSections, name)
			t.addToSections(c)
		case scope != "":
			value := slices.Max(c.texts()) // the other entries are empty
			t.Shared = append(t.Shared, c.Heading+"="+value+" (only "+scope+")")
		case flags[name]:
			varying = append(varying, c)
		default:
			argColumns = append(argColumns, c)
		}
	}
	dims = withoutDimensions(dims, scoped)
	for _, g := range t.Configurations {
		t.Labels = append(t.Labels, cmp.Or(g.Cells[0].Label, variedValues(g.Cells[0], dims)))
	}
	t.labelRows(withoutDimensions(dims, inSections))
	if !slices.Contains(names.texts(), "") { // names stand for what varies
		return
	}
	if len(varying) > maxFlagColumns {
		slices.SortStableFunc(varying, func(a, b Column) int { return b.exceptions() - a.exceptions() })
		varying = append(varying[:maxFlagColumns-1], t.otherFlags(varying[maxFlagColumns-1:], dims))
	}
	t.Columns = slices.Concat(t.Columns, argColumns, varying)
}

func withoutDimensions(dims []matrix.Dimension, names []string) []matrix.Dimension {
	isNamed := func(d matrix.Dimension) bool { return slices.Contains(names, d.Name) }
	return slices.DeleteFunc(slices.Clone(dims), isNamed)
}

// labelRows names the rows by their values of the dimensions. As for a flag, it leaves out a system or workload that
// over three quarters of them have.
func (t *Table) labelRows(dims []matrix.Dimension) {
	for i, d := range dims {
		if d.Name != "system" && d.Name != "workload" {
			continue
		}
		value, n := t.settingColumn(d.Name).mostFrequent()
		if 4*n > 3*len(t.Rows) {
			dims[i].Usual = value
		}
	}
	t.Usual = (&index.Index{Dimensions: dims}).Usual()
	for i, row := range t.Rows {
		label := cmp.Or(row.Cells[0].Label, variedValues(shownCell(row.Group), dims))
		if row.Hit != "" {
			label += ": " + row.hitText()
		}
		t.Rows[i].Label = label
	}
}

// shownCell returns a cell with the group's settings. If the file chooses the target of the fault leader, that has its
// other name, kill.
func shownCell(g *index.Group) *index.Cell {
	c := *g.Cells[0].Cell
	kind := trait.KindName(c.Args.Fault)
	if c.Flags["fault-target"] != nil && trait.CanonicalNames(kind) == c.Args.Fault {
		c.Args.Fault = kind
	}
	return &index.Cell{Cell: &c}
}

// settingColumn returns the column of an argument or a flag, under the name that the file uses.
func (t *Table) settingColumn(name string) Column {
	return t.newColumn(t.aliases.Name(name), func(g *index.Group) Entry {
		value, _ := shownCell(g).Value(name)
		return Entry{Text: shownSetting(name, value)}
	})
}

// shownSetting leaves out the comments of a timeline, which may hide entries.
func shownSetting(name, text string) string {
	if name == conditions.TimelineFlag {
		return flags.WithoutComments(text)
	}
	return text
}

// scopeOf returns the arguments that a flag with one value goes with, such as the faults that take it. It returns ""
// if the flag has several values, or if no argument tells which rows have it.
func (t *Table) scopeOf(flag Column) string {
	if values := slices.Compact(slices.Sorted(slices.Values(flag.texts()))); len(values) != 2 || values[0] != "" {
		return ""
	}
	for _, kind := range slices.Backward(matrix.Kinds()) {
		var with, without []string
		for i, g := range t.Rows {
			if arg, _ := shownCell(g.Group).Value(kind); flag.Entries[i].Text == "" {
				without = append(without, arg)
			} else if !slices.Contains(with, arg) {
				with = append(with, arg)
			}
		}
		if !slices.ContainsFunc(with, func(arg string) bool { return slices.Contains(without, arg) }) {
			return strings.Join(with, ", ")
		}
	}
	return ""
}

// otherFlags returns one column for several flags. It leaves out the value that nearly all rows have.
func (t *Table) otherFlags(flags []Column, dims []matrix.Dimension) Column {
	dims = slices.DeleteFunc(slices.Clone(dims), func(d matrix.Dimension) bool {
		return !slices.ContainsFunc(flags, func(c Column) bool { return c.Heading == d.ShownName() })
	})
	if usual := (&index.Index{Dimensions: dims}).Usual(); usual != "" {
		t.Settings = append(t.Settings, "and, unless a row says otherwise, "+usual)
	}
	return t.newColumn("other flags", func(g *index.Group) Entry {
		var labels []string
		for _, d := range dims {
			if label := d.Label(g.Cells[0].Cell); label != "" {
				labels = append(labels, label)
			}
		}
		return Entry{Text: strings.Join(labels, " ")}
	})
}
