package plan

import (
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// EtcdVerifyVariable is the environment variable that etcd reads.
const EtcdVerifyVariable = "ETCD_VERIFY"

const verifyFlag = "etcd-verify"

// levels are etcd's values of the variable, and none. etcd treats every other value as none.
var levels = []string{"all", "assert", "storage_wal", "none"}

// BindEtcdVerify declares the flag.
func BindEtcdVerify(fs *pflag.FlagSet, level *string) {
	flags.ChoiceVar(fs, level, verifyFlag, "", levels, "which of its internal assertions a real etcd checks "+
		"(default: $"+EtcdVerifyVariable+"; without it, all in search and hunt, and otherwise none)")
}

// withEtcdVerifyVariable returns the flags of a run, with the level of the environment variable unless they have one.
// The run thus records the variable as a flag, and reckon rerun repeats it.
func withEtcdVerifyVariable(system string, given map[string][]string) map[string][]string {
	return withLevel(system, given, strings.ToLower(os.Getenv(EtcdVerifyVariable)))
}

// WithEtcdVerifyAll switches on all assertions, unless the user chose a level by a flag or in the environment.
func WithEtcdVerifyAll(system string, given map[string][]string) map[string][]string {
	return withLevel(system, withEtcdVerifyVariable(system, given), "all")
}

func withLevel(system string, given map[string][]string, level string) map[string][]string {
	if len(given[verifyFlag]) > 0 || !slices.Contains(levels, level) {
		return given
	}
	if w, err := reckon.Systems.Lookup(system); err != nil || w.Flags().Lookup(verifyFlag) == nil {
		return given
	}
	all := map[string][]string{}
	maps.Copy(all, given)
	all[verifyFlag] = []string{level}
	return all
}
