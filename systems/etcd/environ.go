package etcd

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
)

const variablePrefix = "ETCD_"

// isHidden reports whether members must not inherit the variable, which is a name or a NAME=VALUE pair. Another version
// of etcd might read it as a flag, which the run's record would lack.
func isHidden(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	return strings.HasPrefix(name, variablePrefix) && name != "ETCD_UNSUPPORTED_ARCH" && name != plan.EtcdVerifyVariable
}

// hiddenVariables returns the names of the variables that members must not inherit.
func hiddenVariables(environ []string) (names []string) {
	for _, v := range environ {
		if name, _, _ := strings.Cut(v, "="); isHidden(name) {
			names = append(names, name)
		}
	}
	return names
}

// checkEnviron returns an error for a variable that names a flag of etcd, because its user expects it to have an
// effect. Others are no settings, such as those that Kubernetes sets for a Service named etcd.
func checkEnviron(environ []string) error {
	for _, variable := range hiddenVariables(environ) {
		name := strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(variable, variablePrefix), "_", "-"))
		name = strings.TrimPrefix(name, experimentalPrefix)
		if name == "config-file" || featureGates[name] != "" || BuiltInFlags().Lookup(name) != nil {
			return fmt.Errorf("the environment variable %s would configure etcd without being recorded: unset it, "+
				"and use --etcd-flag or --etcd-config", variable)
		}
	}
	return nil
}
