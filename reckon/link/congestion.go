package link

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const (
	// CongestionFlag is the name of the flag, without dashes.
	CongestionFlag = "congestion-control"
	// DefaultCongestion is the flag's default, which is also that of Linux.
	DefaultCongestion = "cubic"
	// CongestionHost is the value that leaves the choice to the machine. Runs that were recorded before the flag existed had it.
	CongestionHost = "host"
)

// The keys of a run's description of its machine.
const (
	// CongestionMachineKey has the machine's own default.
	CongestionMachineKey = "congestion_control"
	// CongestionMissingKey has the congestion control that the plan names and the kernel lacks. It is absent otherwise.
	CongestionMissingKey = "missing_congestion_control"
)

// A CongestionValue is the value of the flag. The kernel's names are in lower case, although people write BBR and CUBIC.
type CongestionValue string

func (v *CongestionValue) String() string { return string(*v) }
func (v *CongestionValue) Type() string   { return "string" }

func (v *CongestionValue) Set(name string) error {
	*v = CongestionValue(strings.ToLower(name))
	return nil
}

// validName matches what the kernel may call a congestion control. TCP_CA_NAME_MAX is 16, with the final zero.
var validName = regexp.MustCompile(`^[a-z0-9_.-]{1,15}$`)

// ValidateCongestion returns an error if no kernel can have a congestion control of that name.
func ValidateCongestion(name string) error {
	if !validName.MatchString(name) {
		return fmt.Errorf("--%s %q: must be %s, or the kernel's name for one, such as cubic, reno or bbr",
			CongestionFlag, name, CongestionHost)
	}
	return nil
}

// IsCongestionSimulated reports whether the simulator's TCP can stand for the congestion control.
func IsCongestionSimulated(name string) bool {
	return name == DefaultCongestion || name == CongestionHost
}

// RecordedCongestion returns the congestion control that the hosts of a real run had, from the flags, the given flags and the
// machine of its plan.json. The name is never Host, and is "" if the record does not say. isDefault reports whether
// the user left the choice to reckon or to the machine.
func RecordedCongestion(flags map[string][]string, given []string, machine map[string]string) (name string, isDefault bool) {
	values := flags[CongestionFlag]
	if len(values) == 0 || values[0] == CongestionHost || machine[CongestionMissingKey] != "" {
		return machine[CongestionMachineKey], true
	}
	return values[0], !slices.Contains(given, CongestionFlag)
}
