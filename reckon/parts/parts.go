// Package parts makes of a run's words and flags the values that they stand for, before anything is
// known of the hosts: package plan makes the plan from them.
package parts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// Words name a run. Workload and Fault may be comma lists: all of those workloads run, and all of
// those faults strike, together.
type Words struct {
	System   string `json:"system"`
	Topology string `json:"topology"`
	Workload string `json:"workload"`
	Fault    string `json:"fault"`
}

// List returns the words in order.
func (w Words) List() []string { return []string{w.System, w.Topology, w.Workload, w.Fault} }

func (w Words) String() string { return strings.Join(w.List(), " ") }

// Flags are the flags of a run by name, each with the values given to it in order.
type Flags map[string][]string

// Arguments returns the flags as they are given, in order, but for the seed, of which each run has its own.
func (f Flags) Arguments() (args []string) {
	for name, values := range f {
		for _, v := range values {
			if name != "seed" {
				args = append(args, "--"+name+"="+v)
			}
		}
	}
	slices.Sort(args)
	return args
}

// Named is a value with the word that it belongs to.
type Named[T any] struct {
	Name  string
	Value T
}

// Parts are the values behind the words and flags of a run: all that a load driver needs of a plan.
type Parts struct {
	Words   Words
	Flags   Flags    // every flag that the words understand, so that a later default changes nothing
	Given   []string // those that were given, in order of name; the others have their defaults
	Options Options
	// Simulated: the plan is for a simulated cluster, which suffers other faults than a real one.
	Simulated bool
	// Observed: the cluster runs already and belongs to others, and System is a reckon.Guest.
	Observed bool
	// Recorded: they are those of a run on record.
	Recorded bool
	// ImportNotes say what became of the settings in a configuration file. A record does not have them.
	ImportNotes []string

	System    reckon.System
	Topology  reckon.Topology
	Workloads []Named[reckon.Workload]
	Faults    []Named[reckon.Fault]

	// Next is the same system in the version that a fault has its members switch to; nil without one.
	Next reckon.System

	// Prepared is the program that the system runs, where it had to be found or built; nil before
	// Prepare.
	Prepared *reckon.Prepared
}

// Can returns everything that the system can do.
func (p *Parts) Can() reckon.SystemAbilities { return reckon.AbilitiesOf(p.System) }

// Assemble finds the words and gives each the flags that it understands. A flag that none of them
// understands is an error that lists the words that would.
func Assemble(w Words, given Flags) (Parts, error) {
	p, err := assembleImported(w, given)
	if t, ok := p.Topology.(reckon.Contradicted); ok && err == nil {
		err = t.Contradiction()
	}
	return p, err
}

// AssembleAgain is Assemble with the flags of recorded parts, of which only some were given. They may
// contradict each other, because an earlier version may have taken them.
func AssembleAgain(w Words, effective Flags, given []string) (Parts, error) {
	return assemble(w, effective, given)
}

func assemble(w Words, flags Flags, given []string) (Parts, error) {
	flags, given = Today(flags, given)
	p := Parts{Words: w, Given: given}
	a := &assembler{flags: flags, given: given, effective: Flags{}}
	a.declare("", p.Options.Bind)
	p.Options.Duration += p.Options.Warmup
	p.System = pick(a, &reckon.Systems, w.System)
	p.Words.System = canonical(&reckon.Systems, w.System)
	p.Topology = pick(a, &reckon.Topologies, w.Topology)
	p.Workloads = pickAll(a, &reckon.Workloads, w.Workload)
	p.Faults = pickAll(a, &reckon.Faults, w.Fault)
	for _, f := range p.Faults {
		u, ok := f.Value.(admin.Upgrader)
		s, administered := p.System.(admin.System)
		if !ok || !administered { // the fault itself refuses other systems
			continue
		}
		if next := a.next(w.System, f.Name, u); next != nil {
			p.Next = next
		}
		if u.Lowers() {
			if err := s.CanLower(); err != nil {
				a.errs = append(a.errs, fmt.Errorf("fault %s: %w", f.Name, err))
			}
		}
	}
	if len(a.errs) == 0 {
		a.leftOver(p.Words)
	}
	if err := p.front(); len(a.errs) == 0 && err != nil {
		a.errs = append(a.errs, err)
	}
	p.Flags = a.effective
	return p, cmp.Or(append(a.errs, nil)...)
}

// An assembler collects everything that is wrong with the words and flags.
type assembler struct {
	flags     Flags    // the values, in the order in which they are set
	given     []string // the flags among them that are not defaults which a plan recorded
	effective Flags    // every flag that is understood; without values where it has none
	errs      []error
}

// declare declares the flags of one word and gives them their values.
func (a *assembler) declare(word string, declare func(*pflag.FlagSet)) {
	fs := pflag.NewFlagSet(word, pflag.ContinueOnError)
	declare(fs)
	fs.VisitAll(func(f *pflag.Flag) {
		for _, v := range a.flags[f.Name] {
			if err := a.set(fs, f, v); err != nil {
				a.errs = append(a.errs, fmt.Errorf("--%s %s: %w", f.Name, v, unwrapped(err)))
			}
		}
	})
	fs.VisitAll(func(f *pflag.Flag) { a.effective[f.Name] = FlagValues(f) }) // one may follow from another
}

// set sets one value. A default is set without marking the flag as given: a word may behave
// differently for given flags, and must not do so when a recorded plan is made again.
func (a *assembler) set(fs *pflag.FlagSet, f *pflag.Flag, v string) error {
	if slices.Contains(a.given, f.Name) {
		return fs.Set(f.Name, v)
	}
	return f.Value.Set(v)
}

// FlagValues returns the values that the flag has, in order: none where it is empty.
func FlagValues(f *pflag.Flag) []string {
	if s, ok := f.Value.(pflag.SliceValue); ok {
		return s.GetSlice()
	}
	if v := f.Value.String(); v != "" {
		return []string{v}
	}
	return nil
}

// unwrapped returns a flag value's own error, without the line that pflag wraps it in.
func unwrapped(err error) error {
	var invalid *pflag.InvalidValueError
	if errors.As(err, &invalid) {
		err = invalid.Unwrap()
	}
	if plain := flags.Plain(err.Error()); plain != err.Error() {
		return errors.New(plain)
	}
	return err
}

func pick[T any](a *assembler, c *reckon.Catalogue[T], name string) (value T) {
	w, err := c.Lookup(name)
	if err != nil {
		a.errs = append(a.errs, err)
		return value
	}
	a.declare(name, func(fs *pflag.FlagSet) { value = w.New(fs) })
	return value
}

// next returns the system in the version to which the fault switches it.
func (a *assembler) next(word, fault string, u admin.Upgrader) reckon.System {
	version, ok := u.To()
	if !ok {
		return nil
	}
	name, _, _ := strings.Cut(word, "@")
	if version != "" {
		name += "@" + version
	}
	if name == word {
		hint := ""
		if version == "" && !u.Lowers() {
			hint = ", or a system such as " + name + "@v3.6"
		}
		a.errs = append(a.errs, fmt.Errorf("fault %s: the members run %s from the start; want another --to-version%s", fault, word, hint))
		return nil
	}
	return pick(a, &reckon.Systems, name)
}

// canonical returns the word as it is recorded, with an argument after an @ that means the same
// wherever it is read.
func canonical[T any](c *reckon.Catalogue[T], name string) string {
	if w, err := c.Lookup(name); err == nil && strings.Contains(name, "@") {
		return w.Name
	}
	return name
}

func pickAll[T any](a *assembler, c *reckon.Catalogue[T], list string) (all []Named[T]) {
	seen := map[string]bool{}
	for name := range strings.SplitSeq(list, ",") {
		if seen[name] {
			a.errs = append(a.errs, fmt.Errorf("%s %q: named twice", c.Kind, name))
			continue
		}
		seen[name] = true
		all = append(all, Named[T]{name, pick(a, c, name)})
	}
	return all
}

// leftOver reports the given flags that no word of the run understands.
func (a *assembler) leftOver(w Words) {
	for _, name := range slices.Sorted(maps.Keys(a.flags)) {
		if _, understood := a.effective[name]; understood {
			continue
		}
		err := fmt.Errorf("--%s: %s does not understand it", name, w)
		if others := understanding(name); len(others) > 0 {
			err = fmt.Errorf("--%s only applies to %s", name, strings.Join(others, "; "))
		}
		a.errs = append(a.errs, err)
	}
}

// understanding lists the registered words that understand the flag, by kind: "the faults churn,
// kill-n".
func understanding(flag string) (kinds []string) {
	kinds = append(kinds, understandingOf(&reckon.Systems, flag)...)
	kinds = append(kinds, understandingOf(&reckon.Topologies, flag)...)
	kinds = append(kinds, understandingOf(&reckon.Workloads, flag)...)
	return append(kinds, understandingOf(&reckon.Faults, flag)...)
}

func understandingOf[T any](c *reckon.Catalogue[T], flag string) []string {
	var words []string
	for _, w := range c.Words() {
		if w.Flags().Lookup(flag) != nil {
			words = append(words, w.Name)
		}
	}
	switch len(words) {
	case 0:
		return nil
	case 1:
		return []string{fmt.Sprintf("the %s %s", c.Kind, words[0])}
	}
	return []string{fmt.Sprintf("the %s %s", c.Plural(), strings.Join(words, ", "))}
}

// FlagValue is a flag with a value that a plan gives it.
type FlagValue struct {
	Name, Value string
	Given       bool // on the command line; otherwise it is the default
}

// Effective lists every flag that has a value, in order of name.
func (p *Parts) Effective() (all []FlagValue) {
	for _, name := range slices.Sorted(maps.Keys(p.Flags)) {
		for _, v := range p.Flags[name] {
			all = append(all, FlagValue{name, v, slices.Contains(p.Given, name)})
		}
	}
	return all
}

// Prepare finds or builds the program that the system runs, and records its exact name in the plan.
// It is called before anything is started; its error is for the person who wrote the words.
// progress gets a line for people where it takes its time.
func (p *Parts) Prepare(ctx context.Context, progress io.Writer) error {
	found, err := prepare(ctx, p.System, progress)
	if err != nil {
		return fmt.Errorf("system %s: %w", p.Words.System, err)
	}
	if found != nil {
		p.Words.System = found.Word
	}
	if p.Next != nil {
		next, err := prepare(ctx, p.Next, progress)
		if err != nil {
			return fmt.Errorf("fault %s: %w", p.Words.Fault, err)
		}
		if err := p.switches(); err != nil {
			return err
		}
		if found == nil {
			found = &reckon.Prepared{Word: p.Words.System}
		}
		found.Next = next
	}
	if f := p.workloadPreparer(); f != nil {
		front, err := f.Prepare(ctx, progress)
		if err != nil {
			return fmt.Errorf("workload %s: %w", p.Words.Workload, err)
		}
		if front != nil {
			found = cmp.Or(found, &reckon.Prepared{Word: p.Words.System})
			found.Front = front
		}
	}
	p.Use(found)
	return p.PrepareData(ctx)
}

// workloadPreparer returns the workload whose own processes need programs that are found or built first, or nil.
func (p *Parts) workloadPreparer() reckon.Preparer {
	for _, w := range p.Launchers() {
		if preparer, ok := w.Value.(reckon.Preparer); ok {
			return preparer
		}
	}
	return nil
}

// PrepareData checks the data with which the members start, and records it in the plan. It is part of Prepare.
func (p *Parts) PrepareData(ctx context.Context) error {
	system := p.Can().Prefiller
	if system == nil {
		return nil
	}
	data, err := system.Dataset(ctx)
	if err != nil || data == nil {
		return err
	}
	found := cmp.Or(p.Prepared, &reckon.Prepared{Word: p.Words.System})
	found.Data = data
	p.Use(found)
	return nil
}

// switches returns an error if members cannot go on as the version to which a fault switches them.
func (p *Parts) switches() error {
	s, ok := p.System.(admin.System)
	for _, f := range p.Faults {
		u, is := f.Value.(admin.Upgrader)
		if !is || !ok {
			continue
		}
		if _, is := u.To(); is {
			if err := s.CanBecome(p.Next, u.Lowers()); err != nil {
				return fmt.Errorf("fault %s: %w", f.Name, err)
			}
		}
	}
	return nil
}

func prepare(ctx context.Context, s reckon.System, progress io.Writer) (*reckon.Prepared, error) {
	if system := reckon.AbilitiesOf(s).Preparer; system != nil {
		return system.Prepare(ctx, progress)
	}
	return nil, nil
}

// Use makes the plan run what was prepared for it, perhaps in another process; nil is nothing.
func (p *Parts) Use(found *reckon.Prepared) {
	if found == nil {
		return
	}
	p.Prepared = found
	if system := p.Can().Preparer; system != nil {
		system.Use(*found)
	}
	if system := reckon.AbilitiesOf(p.Next).Preparer; system != nil && found.Next != nil {
		system.Use(*found.Next)
	}
	if front := p.workloadPreparer(); front != nil && found.Front != nil {
		front.Use(*found.Front)
	}
}

// SystemVersion returns the version of the store that the plan runs, "" if the system does not
// report one.
func (p *Parts) SystemVersion() (string, error) {
	v := p.Can().Versioner
	if v == nil {
		return "", nil
	}
	return v.Version()
}
