package command

import (
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// cobra never frees a flag that has a completion, so a batch process would grow with every command.
func TestFlagCompletionsAreRegisteredOnlyToComplete(t *testing.T) {
	root := newRoot()
	prepareCompletion(root, []string{"simulate", "etcd", "simple", "uniform", "leader"})
	if got := completedFlags(root); len(got) > 0 {
		t.Errorf("for a run: got completions of %v, want none", got)
	}
	prepareCompletion(root, []string{cobra.ShellCompRequestCmd, "simulate", "--disk", ""})
	if got := completedFlags(root); len(got) == 0 {
		t.Error("for the shell: got no completions")
	}
}

func completedFlags(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if _, ok := cmd.GetFlagCompletionFunc(f.Name); ok {
			names = append(names, cmd.Name()+" --"+f.Name)
		}
	})
	for _, c := range cmd.Commands() {
		names = append(names, completedFlags(c)...)
	}
	return names
}
