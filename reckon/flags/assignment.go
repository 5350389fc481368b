package flags

import (
	"errors"
	"strings"
)

// Assignment is a name with its value, such as a flag of etcd.
type Assignment struct{ Name, Value string }

func (f Assignment) String() string { return "--" + f.Name + "=" + f.Value }

// Assignments is the value of --etcd-flag, and of --program-set.
type Assignments []Assignment

func (l *Assignments) Type() string { return "name=value" }

func (l *Assignments) String() string {
	var s []string
	for _, f := range *l {
		s = append(s, f.Name+"="+f.Value)
	}
	return strings.Join(s, " ")
}

func (l *Assignments) Set(s string) error {
	name, value, ok := strings.Cut(strings.TrimLeft(s, "-"), "=")
	if !ok || name == "" {
		return errors.New("want name=value")
	}
	*l = append(*l, Assignment{name, value})
	return nil
}

// Append, Replace and GetSlice implement pflag.SliceValue, so that the values can be read back one by one.
func (l *Assignments) Append(s string) error { return l.Set(s) }

func (l *Assignments) Replace(all []string) error {
	*l = nil
	for _, s := range all {
		if err := l.Set(s); err != nil {
			return err
		}
	}
	return nil
}

func (l *Assignments) GetSlice() (all []string) {
	for _, f := range *l {
		all = append(all, f.Name+"="+f.Value)
	}
	return all
}
