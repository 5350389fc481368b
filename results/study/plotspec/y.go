package plotspec

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
)

// A YAxis has the settings of one panel's y axis.
type YAxis struct {
	Label  string
	Limits Limits
	Log    bool
}

// YAxes has the settings of all y axes, in the order of the panels.
type YAxes struct {
	labels []string
	limits []Limits
	log    [maxPanels]bool
}

func (y *YAxes) bind(fs *pflag.FlagSet) {
	fs.Var(funcValue{"string", "", y.addLabel}, "y-label",
		"the label of a y axis, whose unit of time converts it; repeat it for the next panel, and give '' to skip one")
	fs.Var(funcValue{"low:high", "", y.addLimits}, "y-limits",
		"the range of a y axis, such as 0:500, with times in milliseconds; "+
			"repeat it for the next panel, and give '' to skip one")
	fs.VarPF(funcValue{"bool", "false", y.setLog}, "log-y", "",
		"make the first panel's y axis logarithmic, which shows the tail of a cdf; --log-y=2,3 names other panels",
	).NoOptDefVal = "true"
}

// funcValue is a flag that calls set each time it is given.
type funcValue struct {
	kind, zero string
	set        func(string) error
}

func (v funcValue) Set(text string) error { return v.set(text) }
func (v funcValue) String() string        { return v.zero }
func (v funcValue) Type() string          { return v.kind }

func (y *YAxes) addLabel(text string) error {
	y.labels = append(y.labels, text)
	return nil
}

func (y *YAxes) addLimits(text string) (err error) {
	var l Limits
	if text != "" {
		err = l.Set(text)
	}
	y.limits = append(y.limits, l)
	return err
}

// setLog reads the numbers of panels, or a boolean for each panel in order. Alone, 1 and 0 mean the same either way.
func (y *YAxes) setLog(text string) error {
	items := strings.Split(text, ",")
	for i, item := range items {
		number, notNumber := strconv.Atoi(item)
		on, notBool := strconv.ParseBool(item)
		switch {
		case notNumber == nil && number >= 1 && number <= maxPanels:
			y.log[number-1] = true
		case notBool == nil && i < maxPanels && (notNumber != nil || len(items) == 1):
			y.log[i] = on
		default:
			return errors.New("want true, false, or the numbers of panels, such as 2,3")
		}
	}
	return nil
}

// Of returns the settings of the ith of n panels. If there is only one, its last label and limits count.
func (y YAxes) Of(i, n int) YAxis {
	return YAxis{Label: itemOf(y.labels, i, n), Limits: itemOf(y.limits, i, n), Log: y.log[i]}
}

func itemOf[T any](all []T, i, n int) (item T) {
	if n <= 1 {
		i = len(all) - 1
	}
	if i >= 0 && i < len(all) {
		item = all[i]
	}
	return item
}

// ForMeasure returns the settings of the ith of n figures of one measure each, drawn beside a figure of so many panels.
// They are those of the first panel. Without panels, they may also be given once for each measure.
func (y YAxes) ForMeasure(i, n, panels int) YAxes {
	first := y.Of(0, panels)
	if panels == 0 && len(y.labels) == n {
		first.Label = y.labels[i]
	}
	if panels == 0 && len(y.limits) == n {
		first.Limits = y.limits[i]
	}
	return YAxes{[]string{first.Label}, []Limits{first.Limits}, [maxPanels]bool{first.Log}}
}

// Warnings returns the settings that have no effect, a sentence for each.
func (s Spec) Warnings() []string {
	if n := len(s.Panels); n > 1 && max(len(s.Y.labels), len(s.Y.limits)) > n {
		const format = "the figure has %d panels, so only the first %[1]d of y-label and y-limits count"
		return []string{fmt.Sprintf(format, n)}
	}
	return nil
}

func (s Spec) checkY() error {
	n := max(1, len(s.Panels))
	if slices.Contains(s.Y.log[n:], true) {
		return fmt.Errorf("log-y names panel %d, which the figure does not have", n+slices.Index(s.Y.log[n:], true)+1)
	}
	for i := range n {
		hasValues := i >= len(s.Panels) || (s.Panels[i].Kind != Verification && s.Panels[i].Kind != Traffic)
		switch y := s.Y.Of(i, n); {
		case y.Log && y.Limits.Given() && y.Limits.Low <= 0:
			return errLogLimits
		case (y.Log || y.Limits.Given()) && !hasValues:
			return fmt.Errorf("log-y and y-limits need measures or a cdf, but panel %d is %s", i+1, s.Panels[i].Kind)
		}
	}
	return nil
}
