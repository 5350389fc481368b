package etcd

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// This file refuses the settings with which the built-in etcd would exit at its start. A run would blame etcd for that.

// ValidateBuiltIn returns the error with which the built-in etcd would refuse these flags. Package systems/etcdserver
// sets it. It is nil in programs that have no built-in etcd.
var ValidateBuiltIn func(flags.Assignments) error

// checkStarts returns an error if a node would not start, with its first settings or with the new ones.
func (e *etcd) checkStarts(nodes []string) error {
	for _, node := range nodes {
		m := standInMember(node)
		if cause, err := e.refusedFlag(e.commandFlags(m, []reckon.Member{m}), e.flagsOf(node)); err != nil {
			return startError("--etcd-flag", cause, node, err)
		}
		if len(e.newSettings) == 0 {
			continue
		}
		m.Reconfigured = true
		if cause, err := e.refusedFlag(e.commandFlags(m, []reckon.Member{m}), e.newSettings); err != nil {
			return startError("--to-setting", cause, node, err)
		}
	}
	return nil
}

// standInMember returns a member for a command line that is only checked.
func standInMember(name string) reckon.Member {
	return reckon.Member{Name: name, Addr: netip.AddrFrom4([4]byte{127, 0, 0, 1}), Dir: "/"}
}

func startError(option string, cause flags.Assignment, node string, err error) error {
	if cause.Name != "" {
		option += " " + cause.Name + "=" + cause.Value
	}
	return fmt.Errorf("%s: etcd would not start on %s: %w", option, node, err)
}

// refusedFlag returns the error with which the built-in etcd would refuse the flags. cause is the last of the suspects
// without which that error would not occur, or has no name.
func (e *etcd) refusedFlag(all, suspects flags.Assignments) (cause flags.Assignment, err error) {
	if ValidateBuiltIn == nil || !e.builtIn() {
		return cause, nil
	}
	if err = ValidateBuiltIn(all); err == nil {
		return cause, nil
	}
	for _, suspect := range slices.Backward(suspects) {
		others := slices.DeleteFunc(slices.Clone(all), func(f flags.Assignment) bool { return f.Name == suspect.Name })
		if other := ValidateBuiltIn(others); other == nil || other.Error() != err.Error() {
			return suspect, err
		}
	}
	return cause, err
}

// checkStart returns an error if the file's tuning keeps the node from starting. checkStarts would blame --etcd-flag.
func (t *translation) checkStart(tuning flags.Assignments, node string) error {
	own := t.etcd.flagsOf(node)
	isOverridden := func(f flags.Assignment) bool { return t.etcd.flagOf(node, f.Name) != "" }
	suspects := slices.DeleteFunc(slices.Clone(tuning), isOverridden)
	// checkHeartbeat has checked the timeouts, with the election timeout of the run.
	all := slices.DeleteFunc(slices.Concat(tuning, own), func(f flags.Assignment) bool {
		return f.Name == electionSetting || f.Name == heartbeatSetting
	})
	cause, err := t.etcd.refusedFlag(all, suspects)
	switch {
	case cause.Name == "":
		return nil
	case t.config.Interpolated: // etcd's error may quote the value
		return fmt.Errorf("%s: etcd would not start with its value; docker compose config shows it", cause.Name)
	}
	return fmt.Errorf("%s=%s: etcd would not start: %w", cause.Name, cause.Value, err)
}
