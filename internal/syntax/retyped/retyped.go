// Package retyped notices flags of faults that are typed twice. The last value wins, which people do not expect of a
// list of faults.
package retyped

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/text"
)

// A SyntaxWarner is a flag's value that warns of how it was written. Its String has no trace of that.
type SyntaxWarner interface {
	SyntaxWarnings() []string
}

// annotation holds a flag's warnings. Unlike its value, that can still be found after others have wrapped the value.
const annotation = "warnings"

// Track makes --netem and the flags that begin with --fault collect their warnings as they are set.
func Track(fs *pflag.FlagSet) {
	fs.VisitAll(func(f *pflag.Flag) {
		_, isList := f.Value.(pflag.SliceValue)
		if isList || (f.Name != "netem" && !strings.HasPrefix(f.Name, "fault")) {
			return
		}
		if f.Annotations == nil {
			f.Annotations = map[string][]string{} // now, so that copies of the flag share it
		}
		tracked := &trackedValue{Value: f.Value, flag: f}
		if c, ok := f.Value.(chooser); ok {
			f.Value = trackedChoice{tracked, c}
		} else {
			f.Value = tracked
		}
	})
}

// Warnings returns the warnings of the tracked flags.
func Warnings(fs *pflag.FlagSet) (all []string) {
	fs.VisitAll(func(f *pflag.Flag) { all = append(all, f.Annotations[annotation]...) })
	return all
}

type chooser interface{ Choices() []string }

// A trackedChoice keeps the choices for help and completion.
type trackedChoice struct {
	*trackedValue
	chooser
}

type trackedValue struct {
	pflag.Value
	flag    *pflag.Flag
	earlier []argument
}

// An argument is a value as it was typed, and as the flag prints it: 60 and 1m0s.
type argument struct{ typed, canonical string }

func (v *trackedValue) Set(s string) error {
	if err := v.Value.Set(s); err != nil {
		return err
	}
	last := argument{s, v.String()}
	var warnings []string
	i := slices.IndexFunc(v.earlier, func(a argument) bool { return a.canonical != last.canonical })
	if i >= 0 {
		warnings = append(warnings, warning(v.flag.Name, v.earlier[i].typed, last.typed))
	}
	if w, ok := v.Value.(SyntaxWarner); ok {
		warnings = append(warnings, w.SyntaxWarnings()...)
	}
	v.earlier = append(v.earlier, last)
	v.flag.Annotations[annotation] = warnings
	return nil
}

// warning says that the last value of the flag replaces an earlier one, and how to have both.
func warning(flag, lost, last string) string {
	const maxShown = 200 // characters
	isOneLine := func(s string) bool { return len(s) <= maxShown && !strings.ContainsAny(s, "\n'{") }
	canJoin := isOneLine(lost) && isOneLine(last)
	advice := "for several faults, write a timeline such as --faults 'leader at=5s for=5s; pause at=20s for=5s'"
	switch flag {
	case "faults":
		advice = "put all entries into one file, or separate them with semicolons"
		if canJoin && strings.Contains(lost, "=") && strings.Contains(last, "=") { // neither is a file
			advice = fmt.Sprintf("for both, write --faults '%s; %s'", strings.TrimRight(lost, "; "), last)
		}
	case "netem", "fault-netem":
		advice = fmt.Sprintf("put all options into one line, such as --%s 'delay 80ms loss 1%%'", flag)
	case "fault-target", "fault-from", "fault-to":
		advice = fmt.Sprintf("for several hosts, write a list such as --%s n1,n2", flag)
	}
	return fmt.Sprintf("--%s is given more than once, so %q replaces %q; %s",
		flag, text.Line(last, maxShown), text.Line(lost, maxShown), advice)
}
