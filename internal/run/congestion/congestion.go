// Package congestion decides which TCP congestion control the hosts of a run use, and reads that from its record.
package congestion

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	// Flag is the name of the flag, without dashes.
	Flag = "congestion-control"
	// Default is the flag's default, which is also that of Linux.
	Default = "cubic"
	// Host is the value that leaves the choice to the machine. Runs that were recorded before the flag existed had it.
	Host = "host"
)

// The keys of a run's description of its machine.
const (
	// MachineKey has the machine's own default.
	MachineKey = "congestion_control"
	// MissingKey has the congestion control that the plan names and the kernel lacks. It is absent otherwise.
	MissingKey = "missing_congestion_control"
)

// A Value is the value of the flag. The kernel's names are in lower case, although people write BBR and CUBIC.
type Value string

func (v *Value) String() string { return string(*v) }
func (v *Value) Type() string   { return "string" }

func (v *Value) Set(name string) error {
	*v = Value(strings.ToLower(name))
	return nil
}

// validName matches what the kernel may call a congestion control. TCP_CA_NAME_MAX is 16, with the final zero.
var validName = regexp.MustCompile(`^[a-z0-9_.-]{1,15}$`)

// Validate returns an error if no kernel can have a congestion control of that name.
func Validate(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf("--%s %q: must be %s, or the kernel's name for one, such as cubic, reno or bbr",
			Flag, name, Host)
	}
	return nil
}

// IsSimulated reports whether the simulator's TCP can stand for the congestion control.
func IsSimulated(name string) bool { return name == Default || name == Host }

// Recorded returns the congestion control that the hosts of a real run had, from the flags, the given flags and the
// machine of its plan.json. The name is never Host, and is "" if the record does not say. isDefault reports whether
// the user left the choice to reckon or to the machine.
func Recorded(flags map[string][]string, given []string, machine map[string]string) (name string, isDefault bool) {
	values := flags[Flag]
	if len(values) == 0 || values[0] == Host || machine[MissingKey] != "" {
		return machine[MachineKey], true
	}
	return values[0], !slices.Contains(given, Flag)
}
