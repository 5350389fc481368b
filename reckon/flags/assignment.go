package flags

import (
	"errors"
	"strings"
)

// Assignment is a name with its value, such as a flag of etcd.
type Assignment struct{ Name, Value string }

func (a Assignment) String() string { return "--" + a.Name + "=" + a.Value }

// Assignments is the value of --etcd-flag, and of --program-set.
type Assignments []Assignment

func (a *Assignments) Type() string { return "name=value" }

func (a *Assignments) String() string {
	var s []string
	for _, f := range *a {
		s = append(s, f.Name+"="+f.Value)
	}
	return strings.Join(s, " ")
}

func (a *Assignments) Set(s string) error {
	name, value, ok := strings.Cut(strings.TrimLeft(s, "-"), "=")
	if !ok || name == "" {
		return errors.New("want name=value")
	}
	*a = append(*a, Assignment{name, value})
	return nil
}

// Append, Replace and GetSlice implement pflag.SliceValue, so that the values can be read back one by one.
func (a *Assignments) Append(s string) error { return a.Set(s) }

func (a *Assignments) Replace(all []string) error {
	*a = nil
	for _, s := range all {
		if err := a.Set(s); err != nil {
			return err
		}
	}
	return nil
}

func (a *Assignments) GetSlice() (all []string) {
	for _, f := range *a {
		all = append(all, f.Name+"="+f.Value)
	}
	return all
}
