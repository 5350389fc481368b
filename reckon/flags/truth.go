package flags

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
)

// BoolVar declares a flag that is true if given without a value. It also accepts yes and no, as in YAML files.
func BoolVar(fs *pflag.FlagSet, p *bool, name string, def bool, usage string) {
	*p = def
	fs.VarPF((*boolValue)(p), name, "", usage).NoOptDefVal = "true"
}

// Truth parses a boolean, ignoring case. It accepts yes, y, on, no, n and off besides what strconv.ParseBool does.
func Truth(s string) (bool, error) {
	switch strings.ToLower(s) {
	case "yes", "y", "on":
		return true, nil
	case "no", "n", "off":
		return false, nil
	}
	b, err := strconv.ParseBool(strings.ToLower(s))
	if err != nil {
		return false, errors.New("want true or false")
	}
	return b, nil
}

type boolValue bool

func (v *boolValue) Type() string     { return "bool" }
func (v *boolValue) String() string   { return strconv.FormatBool(bool(*v)) }
func (v *boolValue) IsBoolFlag() bool { return true }

func (v *boolValue) Set(s string) error {
	b, err := Truth(s)
	if err == nil {
		*v = boolValue(b)
	}
	return err
}
