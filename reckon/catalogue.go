package reckon

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/spf13/pflag"
)

// A Word is a registration: the name of a system, topology, workload or fault on the command line, with its help and
// its constructor.
type Word[T any] struct {
	Name    string
	Aliases []string
	Doc     string // one sentence, without a full stop
	// Source is where the idea comes from, for docs/reference/faults.md: a publication, or what it models.
	// Every fault states it; other kinds need not.
	Source string
	// New declares the flags that the registration understands, with their defaults, and returns the value
	// that reads them once they are parsed. A flag of one name means the same, with the same
	// default, for every registration.
	New func(fs *pflag.FlagSet) T
	// Arguments describe, for people, what may follow the name after an @: "VERSION", "PATH". A
	// registration without them takes no argument.
	Arguments []string
	// With is New for the name with an argument. It is called before any flag is parsed and touches
	// nothing. canonical is the argument as it goes on the record: it means the same wherever it is
	// read. The error says what is allowed.
	With func(argument string) (canonical string, build func(fs *pflag.FlagSet) T, err error)

	// The remaining fields are for faults.

	Summary string // its line in reckon list, of at most 54 characters; the default is the beginning of Doc
	Group   FaultGroup
	Traits  Trait
	// BuiltIn is set for the faults that come with reckon. They act only through the Cluster, so a plan can try them on
	// a model, and they take a target only if they are a Targeter. Leave it unset in your own.
	BuiltIn bool
}

// A Catalogue holds the registrations of one kind.
type Catalogue[T any] struct {
	Kind       string
	registered []Word[T]
}

// Register adds the registration; it panics where the name is taken. A name wins over another's alias, so that a new
// alias does not break a program that registers that name.
func (c *Catalogue[T]) Register(w Word[T]) {
	without := func(aliases []string, name string) []string {
		return slices.DeleteFunc(slices.Clone(aliases), func(alias string) bool { return alias == name })
	}
	for i, other := range c.registered {
		c.registered[i].Aliases = without(other.Aliases, w.Name)
		w.Aliases = without(w.Aliases, other.Name)
	}
	for _, name := range append([]string{w.Name}, w.Aliases...) {
		if _, taken := c.find(name); taken {
			panic(fmt.Sprintf("registry: %s %q is registered twice", c.Kind, name))
		}
	}
	c.registered = append(c.registered, w)
	slices.SortFunc(c.registered, func(a, b Word[T]) int { return cmp.Compare(a.Name, b.Name) })
}

// Plural returns the kind in the plural: "faults".
func (c *Catalogue[T]) Plural() string {
	if stem, y := strings.CutSuffix(c.Kind, "y"); y {
		return stem + "ies"
	}
	return c.Kind + "s"
}

// All lists the catalogue in order of name.
func (c *Catalogue[T]) All() []Word[T] { return c.registered }

// Lookup finds the registration; the error for an unknown one names the nearest, and lists the known if they are few.
// "etcd@v3.5.9" is the name etcd with an argument: it is found under that name, with the argument
// in its New.
func (c *Catalogue[T]) Lookup(name string) (Word[T], error) {
	name, argument, given := strings.Cut(name, "@")
	if w, ok := c.find(name); ok {
		if given {
			return c.with(w, argument)
		}
		return w, nil
	}
	return Word[T]{}, &UnknownNameError{Kind: c.Kind, Name: name, error: c.suggest(name)}
}

// An UnknownNameError says that no system, topology, workload or fault of that name is registered.
type UnknownNameError struct {
	Kind, Name string
	error
}

// suggest returns the error for an unknown name, with the names that may have been meant.
func (c *Catalogue[T]) suggest(name string) error {
	var known []string
	for _, w := range c.registered {
		known = append(append(known, w.Name), w.Aliases...)
	}
	if len(known) <= maxListed {
		return flags.Suggest(c.Kind, name, known)
	}
	hint := ";"
	if near := cmp.Or(flags.Nearest(name, known), relatedName(name, known)); near != "" {
		hint = fmt.Sprintf(", did you mean %q?", near)
	}
	return fmt.Errorf("unknown %s %q%s reckon list %s prints all", c.Kind, name, hint, c.Plural())
}

// maxListed is the largest number of names that an error lists.
const maxListed = 20

// relatedName returns the known name that shares the largest fraction of its hyphenated parts with name, or "" if none
// shares half: slow-disk for disk-slow, and leader-kill for kill-leader.
func relatedName(name string, known []string) (related string) {
	parts := strings.Split(name, "-")
	best := 0.49
	for _, k := range known {
		others := strings.Split(k, "-")
		shared := 0
		for _, part := range others {
			if slices.Contains(parts, part) {
				shared++
			}
		}
		if fraction := float64(shared) / float64(len(parts)+len(others)-shared); fraction > best {
			best = fraction
			related = k
		}
	}
	return related
}

func (c *Catalogue[T]) find(name string) (Word[T], bool) {
	i := slices.IndexFunc(c.registered, func(w Word[T]) bool {
		return w.Name == name || slices.Contains(w.Aliases, name)
	})
	if i < 0 {
		return Word[T]{}, false
	}
	return c.registered[i], true
}

// with returns the registration with its argument.
func (c *Catalogue[T]) with(w Word[T], argument string) (Word[T], error) {
	fail := func(err error) (Word[T], error) {
		return Word[T]{}, fmt.Errorf("%s %q: %w", c.Kind, w.Name+"@"+argument, err)
	}
	if w.With == nil {
		return fail(fmt.Errorf("%s takes nothing after an @", w.Name))
	}
	if argument == "" {
		return fail(fmt.Errorf("want %s", strings.Join(w.Forms(), " or ")))
	}
	canonical, build, err := w.With(argument)
	if err != nil {
		return fail(err)
	}
	w.Name, w.New = w.Name+"@"+canonical, build
	return w, nil
}

// Forms returns the ways to write the name with an argument: "etcd@VERSION".
func (w Word[T]) Forms() (all []string) {
	for _, a := range w.Arguments {
		all = append(all, w.Name+"@"+a)
	}
	return all
}

// Flags returns the set of flags that the registration understands, with their defaults.
func (w Word[T]) Flags() *pflag.FlagSet {
	fs := pflag.NewFlagSet(w.Name, pflag.ContinueOnError)
	w.New(fs)
	return fs
}
