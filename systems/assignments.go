package systems

import (
	"errors"
	"strings"
)

// assignment is a name with its value, such as a flag of etcd.
type assignment struct{ name, value string }

func (f assignment) String() string { return "--" + f.name + "=" + f.value }

// assignments is the value of --etcd-flag, and of --program-set.
type assignments []assignment

func (l *assignments) Type() string { return "name=value" }

func (l *assignments) String() string {
	var s []string
	for _, f := range *l {
		s = append(s, f.name+"="+f.value)
	}
	return strings.Join(s, " ")
}

func (l *assignments) Set(s string) error {
	name, value, ok := strings.Cut(strings.TrimLeft(s, "-"), "=")
	if !ok || name == "" {
		return errors.New("want name=value")
	}
	*l = append(*l, assignment{name, value})
	return nil
}

// Append, Replace and GetSlice implement pflag.SliceValue, so that the values can be read back one by one.
func (l *assignments) Append(s string) error { return l.Set(s) }

func (l *assignments) Replace(all []string) error {
	*l = nil
	for _, s := range all {
		if err := l.Set(s); err != nil {
			return err
		}
	}
	return nil
}

func (l *assignments) GetSlice() (all []string) {
	for _, f := range *l {
		all = append(all, f.name+"="+f.value)
	}
	return all
}
