package matrix

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A Dimension is an argument or flag of which not all cells have the same value.
type Dimension struct {
	Name   string   `json:"name"`
	Values []string `json:"values"` // in the order of the cells; "" where the flag is not set
	// Usual is the value that nearly all cells have of a flag that all cells set; titles leave it
	// out. "" for none.
	Usual string `json:"usual"`
	// Alias replaces Name in labels. Only tables set it, because titles also identify cells.
	Alias string `json:"-"`
}

// usually is how many of four cells must have a value, at least, for titles to leave it out.
const usually = 3

// Dimensions returns what tells the cells apart, repeats aside: the arguments in order, then flags by
// name.
func Dimensions(all []*Cell) (dims []Dimension) {
	set := map[string]bool{}
	for _, c := range all {
		for n := range c.Flags {
			set[n] = true
		}
	}
	for _, name := range slices.Concat(kinds, sortedKeys(set)) {
		d := Dimension{Name: name}
		have := map[string]int{}
		for _, c := range all {
			v, _ := c.Value(name)
			if have[v]++; have[v] == 1 {
				d.Values = append(d.Values, v)
			}
		}
		for _, v := range d.Values {
			if 4*have[v] > usually*len(all) && have[""] == 0 && !isArgAxis(name) {
				d.Usual = v
			}
		}
		if len(d.Values) > 1 {
			dims = append(dims, d)
		}
	}
	return dims
}

// Label returns how a title shows the cell's value on the dimension; "" where it leaves it out.
func (d Dimension) Label(c *Cell) string {
	v, ok := c.Value(d.Name)
	switch {
	case !ok || v == d.Usual:
		return ""
	case isArgAxis(d.Name):
		return v
	}
	return d.ShownName() + "=" + v
}

// IsArgument reports whether the dimension is one of the four arguments, and not a flag.
func (d Dimension) IsArgument() bool { return isArgAxis(d.Name) }

// ShownName returns the alias, or else the name.
func (d Dimension) ShownName() string { return cmp.Or(d.Alias, d.Name) }

// Title names the cell for people: its arguments, the flags that vary, and its repeat.
func (c *Cell) Title(dims []Dimension) string {
	return fmt.Sprintf("%s #%d", c.Configuration(dims), c.Repeat)
}

// Configuration returns the title without the repeat.
func (c *Cell) Configuration(dims []Dimension) string {
	if c.Label != "" {
		return c.Label
	}
	parts := c.Args.List()
	for _, d := range dims {
		if l := d.Label(c); l != "" && !isArgAxis(d.Name) {
			parts = append(parts, l)
		}
	}
	return strings.Join(parts, " ")
}

// checkLabels returns an error unless each name in the file stands for one combination.
func (f *File) checkLabels() error {
	seen := map[string]bool{}
	for _, b := range f.products {
		varies := slices.ContainsFunc(b.axes, func(a axis) bool { return len(a.values) > 1 || a.set != "" })
		if b.label != "" && (varies || seen[b.label]) {
			return fmt.Errorf("%s:%d: name %q covers several combinations; give each its own entry and name",
				f.Name, b.line, b.label)
		}
		seen[b.label] = true
	}
	return nil
}

var unfit = regexp.MustCompile(`[^A-Za-z0-9._+=@-]+`)

// directoryName turns a title into a file name of at most 150 bytes. The cell's number before it
// makes it unique.
func directoryName(title string) string {
	s := strings.NewReplacer(",", "+", " #", "-r", " ", "-", "/", "_").Replace(title)
	s = unfit.ReplaceAllString(s, "_")
	s = strings.ReplaceAll(s, ".private", "_private") // uploads exclude *.private*
	return s[:min(len(s), 150)]
}
