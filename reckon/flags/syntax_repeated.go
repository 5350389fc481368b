package flags

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A SyntaxWarner is a flag's value that warns of how it was written. Its String has no trace of that.
type SyntaxWarner interface {
	SyntaxWarnings() []string
}

// annotation holds a flag's warnings. Unlike its value, that can still be found after others have wrapped the value.
const annotation = "warnings"

// InFile returns the warnings with the name of the file that they are about.
func InFile(name string, warnings []string) (all []string) {
	for _, w := range warnings {
		all = append(all, name+": "+w)
	}
	return all
}

// Accumulating has the flags of faults whose values all count if they are given more than once.
var Accumulating = []string{"faults", "fault-target", "fault-between", "fault-from", "fault-to"}

// A List is a comma-separated value. Each use of its flag adds the names that earlier ones lack.
type List string

func (l *List) Type() string   { return "string" }
func (l *List) String() string { return string(*l) }

func (l *List) Set(s string) error {
	if *l == "" {
		*l = List(s)
		return nil
	}
	earlier := strings.Split(strings.ReplaceAll(string(*l), " ", ""), ",")
	for name := range strings.SplitSeq(s, ",") {
		if name = strings.TrimSpace(name); name != "" && !slices.Contains(earlier, name) {
			*l += List("," + name)
		}
	}
	return nil
}

// TrackRepeats makes flags collect their warnings as they are set: those of a SyntaxWarner, and for --netem and the
// flags that begin with --fault, that a value replaces an earlier one.
func TrackRepeats(fs *pflag.FlagSet) {
	all := new([]*trackedValue)
	fs.VisitAll(func(f *pflag.Flag) {
		_, isList := f.Value.(pflag.SliceValue)
		_, warns := f.Value.(SyntaxWarner)
		isSingle := f.Name == "netem" || (strings.HasPrefix(f.Name, "fault") && !slices.Contains(Accumulating, f.Name))
		if isList || !(warns || isSingle) {
			return
		}
		if f.Annotations == nil {
			f.Annotations = map[string][]string{} // now, so that copies of the flag share it
		}
		tracked := &trackedValue{Value: f.Value, flag: f, isSingle: isSingle, all: all}
		*all = append(*all, tracked)
		if c, ok := f.Value.(chooser); ok {
			f.Value = trackedChoice{tracked, c}
		} else {
			f.Value = tracked
		}
	})
}

// SyntaxWarnings returns the warnings of the tracked flags.
func SyntaxWarnings(fs *pflag.FlagSet) (all []string) {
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
	flag     *pflag.Flag
	isSingle bool             // giving it twice is a mistake
	all      *[]*trackedValue // of its set of flags
	earlier  []argument
	repeated []string // the warning that it was given twice
}

// An argument is a value as it was typed, and as the flag prints it: 60 and 1m0s.
type argument struct{ typed, canonical string }

func (v *trackedValue) Set(s string) error {
	if err := v.Value.Set(s); err != nil {
		return err
	}
	if v.isSingle {
		v.noteRepeat(argument{s, v.String()})
	}
	for _, tracked := range *v.all { // one flag may settle the warning of another
		warnings := slices.Clip(tracked.repeated)
		if w, ok := tracked.Value.(SyntaxWarner); ok {
			warnings = append(warnings, w.SyntaxWarnings()...)
		}
		tracked.flag.Annotations[annotation] = warnings
	}
	return nil
}

func (v *trackedValue) noteRepeat(last argument) {
	v.repeated = nil
	v.earlier = slices.DeleteFunc(v.earlier, func(a argument) bool { return a.canonical == last.canonical })
	if len(v.earlier) > 0 {
		v.repeated = []string{warning(v.flag.Name, v.earlier, last)}
	}
	v.earlier = append(v.earlier, last)
}

// maxShown is how many characters of a value a warning quotes.
const maxShown = 200

// warning says that the last value of the flag replaces the earlier ones, and how to have them all.
func warning(flag string, lost []argument, last argument) string {
	advice := "for several faults, write a timeline such as --faults 'leader at=5s for=5s; pause at=20s for=5s'"
	if flag == "netem" || flag == "fault-netem" {
		advice = fmt.Sprintf("put all options into one line, such as --%s 'delay 80ms loss 1%%'", flag)
	}
	replaced := fmt.Sprintf("%q", human.Line(lost[0].typed, maxShown))
	if len(lost) > 1 {
		replaced += fmt.Sprintf(" and %d more", len(lost)-1)
	}
	return fmt.Sprintf("--%s is given more than once, so %q replaces %s; %s",
		flag, human.Line(last.typed, maxShown), replaced, advice)
}
