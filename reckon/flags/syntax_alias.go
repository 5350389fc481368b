package flags

import (
	"errors"
	"strconv"

	"github.com/spf13/pflag"
)

// The code in syntax*.go accepts the ways in which people type flags, on the command line and in matrix files.
//
//	alias.go      the other names of some flags of a run
//	region.go     any spelling of a region's name, such as "East US" for eastus
//	repeated.go   flags of faults that are typed twice; both values count, or the last one wins with a warning
//	timeline.go   a timeline that is written as lines, such as "leader at=5s; pause at=20s # a comment"

// An Alias is another name for a flag of a run. Plans and records have only the flag's own name.
type Alias struct {
	Name, Flag string
	Unit       string // of a bare number, if it differs from the flag's
}

// Aliases are the names that people know from etcd and from other tools.
var Aliases = []Alias{
	{Name: "nodes", Flag: "number-nodes"},
	{Name: "clients", Flag: "number-clients"},
	{Name: "link-delay", Flag: "link-latency"},
	{Name: "election-timeout", Flag: "failure-timeout", Unit: "ms"},
	{Name: "failure_timeout", Flag: "failure-timeout"}, // as in the first reckon
}

// FindAlias returns the alias of that name. For any other name it returns one that changes nothing.
func FindAlias(name string) Alias {
	for _, a := range Aliases {
		if a.Name == name {
			return a
		}
	}
	return Alias{Name: name, Flag: name}
}

// Value converts a value of the alias into one of its flag.
func (a Alias) Value(s string) string {
	if _, err := strconv.ParseFloat(s, 64); err == nil {
		return s + a.Unit
	}
	return s
}

// AddAliases adds the aliases as hidden flags to a set that has the flags of a run.
func AddAliases(fs *pflag.FlagSet) {
	for _, a := range Aliases {
		if fs.Lookup(a.Name) != nil { // a system that a Go test registers may have such a flag
			continue
		}
		fs.AddFlag(&pflag.Flag{Name: a.Name, Usage: "an alias of --" + a.Flag, Hidden: true, Value: aliasValue{a, fs}})
	}
}

// IsAlias reports whether the flag only passes its value on to another.
func IsAlias(f *pflag.Flag) bool {
	_, ok := f.Value.(aliasValue)
	return ok
}

type aliasValue struct {
	Alias
	set *pflag.FlagSet
}

func (v aliasValue) String() string { return "" }
func (v aliasValue) Type() string   { return v.set.Lookup(v.Flag).Value.Type() }

func (v aliasValue) Set(s string) error {
	err := v.set.Set(v.Flag, v.Value(s))
	if invalid := new(pflag.InvalidValueError); errors.As(err, &invalid) {
		err = invalid.Unwrap() // pflag adds the name that was typed
	}
	if err != nil && v.Unit != "" {
		return errors.New("want a time such as 1500ms or 2s; a bare number is " + v.Unit)
	}
	return err
}
