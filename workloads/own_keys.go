package workloads

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
)

// withOwnKeys tells the checks of values which keys are the workload's. The nodes' hashes cover all keys.
func withOwnKeys(owns func(key string) bool, all ...reckon.Check) []reckon.Check {
	for i := range all {
		if all[i].Name != string(check.KindReplicas) {
			all[i].OwnsKey = owns
		}
	}
	return all
}

// isNumbered reports whether the key is the prefix and a number.
func isNumbered(key, prefix string) bool {
	number, ok := strings.CutPrefix(key, prefix)
	return ok && number != "" && strings.Trim(number, "0123456789") == ""
}
