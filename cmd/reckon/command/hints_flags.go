package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/systems"
)

// explainFlagError returns an error with a hint if err is pflag's for an unknown flag of the command, and otherwise
// err. line is the whole command line, because pflag stops at the first unknown flag.
func explainFlagError(cmd *cobra.Command, line []string, err error) error {
	unknown, ok := err.(*pflag.NotExistError) // a command that wraps it has its own message
	if !ok {
		return err
	}
	if err := wrongCommandError(cmd, cmd.Flags().Args()); err != nil {
		return err
	}
	name := unknown.GetSpecifiedName()
	if rest := unknown.GetSpecifiedShortnames(); rest != "" {
		if name = singleDashName(line, rest); len(name) < 2 {
			return err
		}
		if cmd.Flags().Lookup(name) != nil {
			return fmt.Errorf("-%s needs two dashes: --%s", name, name)
		}
	}
	if takesRunFlags := cmd.Flags().Lookup("etcd-flag") != nil; takesRunFlags {
		if err := foreignFlagError(name, line); err != nil {
			return err
		}
	}
	return unknownFlagError(cmd, name)
}

// plainFlagError rewords the error for a flag's value. It leaves unknown flags to explainFlagError.
func plainFlagError(_ *cobra.Command, err error) error {
	if errors.As(err, new(*pflag.NotExistError)) {
		return err
	}
	return errors.New(flags.Plain(err.Error()))
}

// singleDashName returns the name of the flag that has one dash and ends in rest, or "".
func singleDashName(line []string, rest string) string {
	for _, arg := range line {
		if strings.HasPrefix(arg, "-") && !strings.HasPrefix(arg, "--") && strings.HasSuffix(arg, rest) {
			name, _, _ := strings.Cut(arg[1:], "=")
			return name
		}
	}
	return ""
}

// firstReckonFlags has advice for the flags of the first reckon that have no equivalent.
var firstReckonFlags = map[string]string{
	"client":                 "the client is built in; see --client-cmd, or --clients for their number",
	"system_logs":            "logs go into --result-location",
	"data-dir":               "--node-dirs takes a directory for each node",
	"delay_interval":         "etcd does not use it",
	"new_client_per_request": "clients keep their connections",
}

// foreignFlagError returns an error if the flag belongs to the first reckon or to etcd. It names all flags of the first
// reckon that are on the line.
func foreignFlagError(name string, line []string) error {
	if firstReckonFlags[name] != "" {
		var advice []string
		for _, arg := range line {
			flag, _, _ := strings.Cut(arg, "=")
			if text := firstReckonFlags[strings.TrimLeft(flag, "-")]; text != "" && strings.HasPrefix(flag, "-") {
				advice = append(advice, fmt.Sprintf("%s (%s)", flag, text))
			}
		}
		return fmt.Errorf("leave out the first reckon's %s; see %s", strings.Join(advice, ", "), human.ManualPage("reference/compatibility"))
	}
	if systems.BuiltInFlags().Lookup(name) != nil {
		return fmt.Errorf("unknown flag %q: it is a flag of etcd; use --etcd-flag %s=VALUE, or --etcd-config FILE",
			"--"+name, name)
	}
	return nil
}

// intendedFlags maps names that people try to flags that are spelt quite differently.
var intendedFlags = map[string]string{
	"fault-delay": "fault-latency", "link-netem": "netem", "target": "fault-target",
	"latency": "link-latency", "delay": "link-latency", "loss": "link-loss", "jitter": "link-jitter",
	"output": "result-location", "out": "result-location", "output-dir": "result-location",
	"result-location": "output",
}

// unknownFlagError suggests the flag of the command that was probably meant.
func unknownFlagError(cmd *cobra.Command, name string) error {
	if name == "dry-run" && cmd.Flags().Lookup(helpAll) != nil {
		return errors.New(`unknown flag "--dry-run"; reckon plan takes a run's arguments and flags, and starts nothing`)
	}
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, "--"+f.Name) })
	hint := flags.DidYouMean("--"+strings.ReplaceAll(name, "_", "-"), known)
	if meant := "--" + intendedFlags[name]; slices.Contains(known, meant) {
		hint = fmt.Sprintf(", did you mean %q?", meant)
	}
	help := "reckon list --all names every flag"
	if cmd.HasParent() {
		help = "see " + cmd.CommandPath() + " -h"
	}
	return fmt.Errorf("unknown flag %q%s (%s)", "--"+name, hint, help)
}
