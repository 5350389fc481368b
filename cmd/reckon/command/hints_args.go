package command

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/results"
)

// argumentKinds are the kinds of a run's arguments, in their order.
var argumentKinds = []string{"system", "topology", "workload", "fault"}

// kindsOf returns the kinds of argument that have this name, or a name in this comma list.
func kindsOf(arg string) (kinds []string) {
	for _, w := range cli.AllRegistrations() {
		if w.In([]string{arg}) {
			kinds = append(kinds, w.Kind)
		}
	}
	return kinds
}

// wrongCommandError returns an error if what was taken for a run's arguments is meant for another command.
func wrongCommandError(cmd *cobra.Command, args []string) error {
	if len(args) == 1 && slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(args[0])) {
		flag, ok := map[string]string{
			"reckon": "", "reckon run": "", "reckon plan": " --dry-run", "reckon simulate": " --simulate",
		}[cmd.CommandPath()]
		if ok {
			return fmt.Errorf("a run takes four arguments; for a matrix file, use: reckon matrix %s%s",
				results.Quote(args[0]), flag)
		}
	}
	if cmd.HasParent() || len(args) == 0 || len(kindsOf(args[0])) > 0 {
		return nil
	}
	if len(args) > 1 && slices.Contains(kindsOf(args[1]), "topology") {
		return nil // the system is misspelt
	}
	var known []string
	for _, c := range cmd.Commands() {
		known = append(known, c.Name())
	}
	if hint := flags.DidYouMean(args[0], known); hint != "" {
		return fmt.Errorf("unknown command %q%s (a run takes four arguments: "+
			"<system> <topology> <workload> <fault>)", args[0], hint)
	}
	return nil
}

// argumentsHint returns a better error for the arguments of a run that was refused, or nil if it has none.
func argumentsHint(cmd *cobra.Command, args []string) error {
	if err := wrongCommandError(cmd, args); err != nil || len(args) != len(argumentKinds) {
		return err
	}
	for i, kind := range argumentKinds {
		for name := range strings.SplitSeq(args[i], ",") {
			if kinds := kindsOf(name); len(kinds) > 0 && !slices.Contains(kinds, kind) {
				return fmt.Errorf("%q is a %s, not a %s; the order is <system> <topology> <workload> <fault>",
					name, kinds[0], kind)
			}
		}
	}
	if len(kindsOf(args[0])) == 0 && describesStore(args[0]) {
		return fmt.Errorf("%q is a store for the system program; use: %s program %s --program %s",
			args[0], cmd.CommandPath(), results.ShellJoin(args[1:]...), results.Quote(args[0]))
	}
	return nil
}

// describesStore reports whether --program accepts the name.
func describesStore(name string) bool {
	program, err := reckon.Systems.Lookup("program")
	return err == nil && program.Flags().Set("program", name) == nil
}
