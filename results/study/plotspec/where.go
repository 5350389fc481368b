package plotspec

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// Where selects the runs of a figure, by arguments' kinds and flags.
type Where map[string]Selection

// A Selection has the values that a run may have for one argument or flag.
type Selection struct {
	Any []string // a run needs one of them, unless there are none
	Not []string // a run may have none of them
}

// Admits reports whether a run is selected. has reports whether the run has a value.
func (s Selection) Admits(has func(value string) bool) bool {
	isWanted := len(s.Any) == 0 || slices.ContainsFunc(s.Any, has)
	return isWanted && !slices.ContainsFunc(s.Not, has)
}

// String returns the selection for a caption: "leader or pause", or "other than none".
func (s Selection) String() string {
	text := strings.Join(s.Any, " or ")
	if len(s.Not) > 0 {
		text += " other than " + strings.Join(s.Not, " and ")
	}
	return strings.TrimSpace(text)
}

// Set adds NAME=VALUE or NAME!=VALUE.
func (w *Where) Set(text string) error {
	name, value, ok := strings.Cut(strings.TrimPrefix(text, "--"), "=")
	name, excludes := strings.CutSuffix(name, "!")
	if !ok || name == "" {
		return errors.New("want an argument or flag with its value, such as fault=leader or 'fault!=none'")
	}
	if *w == nil {
		*w = Where{}
	}
	name = flags.FindAlias(name).Flag
	s := (*w)[name]
	if excludes {
		s.Not = append(s.Not, value)
	} else {
		s.Any = append(s.Any, value)
	}
	(*w)[name] = s
	return nil
}

func (w *Where) String() string {
	var terms []string
	for _, name := range slices.Sorted(maps.Keys(*w)) {
		s := (*w)[name]
		if len(s.Any) > 0 {
			terms = append(terms, name+"="+strings.Join(s.Any, "|"))
		}
		for _, value := range s.Not {
			terms = append(terms, name+"!="+value)
		}
	}
	return strings.Join(terms, " ")
}

// Type implements pflag.Value.
func (*Where) Type() string { return "name=value" }
