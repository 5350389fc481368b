package workloads

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// A flagCondition holds if another flag has one of the given values.
type flagCondition struct {
	flag   string
	value  *string
	values []string
}

// A parameter is the value of a flag that applies only under a condition. Otherwise it prints as empty, unless it was
// set.
type parameter struct {
	value *float64
	when  flagCondition
	set   bool
}

// parameterVar declares a flag that applies only under the condition. Its default is the current value of *to.
func parameterVar(fs *pflag.FlagSet, to *float64, when flagCondition, name, usage string) {
	fs.Var(&parameter{value: to, when: when}, name, usage)
}

var _ flags.ConditionalFlag = (*parameter)(nil)

// Applies reports whether the condition holds.
func (p *parameter) Applies() bool { return slices.Contains(p.when.values, *p.when.value) }

func (p *parameter) Type() string { return "float64" }

func (p *parameter) String() string {
	if !p.set && !p.Applies() {
		return ""
	}
	return strconv.FormatFloat(*p.value, 'g', -1, 64)
}

func (p *parameter) Set(s string) (err error) {
	if *p.value, err = strconv.ParseFloat(s, 64); err != nil {
		return errors.New("want a number")
	}
	p.set = true
	return nil
}

// checkParametersApply returns an error for a parameter that was given where it does not apply.
func checkParametersApply(fs *pflag.FlagSet) (err error) {
	fs.Visit(func(f *pflag.Flag) {
		if p, ok := f.Value.(*parameter); ok && !p.Applies() && err == nil {
			err = fmt.Errorf("--%s only applies with --%s %s", f.Name, p.when.flag, strings.Join(p.when.values, " or "))
		}
	})
	return err
}
