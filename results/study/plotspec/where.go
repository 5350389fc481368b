package plotspec

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// Where selects the runs of a figure. For each argument's kind or flag, it has the values that a run may have.
type Where map[string][]string

// Set adds NAME=VALUE.
func (w *Where) Set(text string) error {
	name, value, ok := strings.Cut(strings.TrimPrefix(text, "--"), "=")
	if !ok || name == "" {
		return errors.New("want an argument or flag with its value, such as fault=leader")
	}
	if *w == nil {
		*w = Where{}
	}
	name = flags.FindAlias(name).Flag
	(*w)[name] = append((*w)[name], value)
	return nil
}

func (w *Where) String() string {
	var terms []string
	for _, name := range slices.Sorted(maps.Keys(*w)) {
		terms = append(terms, name+"="+strings.Join((*w)[name], "|"))
	}
	return strings.Join(terms, " ")
}

// Type implements pflag.Value.
func (*Where) Type() string { return "name=value" }
