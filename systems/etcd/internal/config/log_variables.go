package config

import (
	"slices"
	"strings"
)

// This file tells whether a log may lack etcd's variables. etcd logs them to standard error, whatever log-outputs says.

// unsetValues has what startMessage shows for a setting that nothing has set, in etcd 3.5 to 3.7. It adds to the usual
// values of loggedTuning.
var unsetValues = map[string][]string{
	"name":                {"default"},
	"heartbeat-interval":  {"100ms"},
	"election-timeout":    {"1s"},
	"pre-vote":            {"true"},
	"snapshot-count":      {"10000", "100000"},
	"quota-backend-bytes": {"2147483648"},
	"listen-client-urls":  {"http://localhost:2379"},
	"listen-peer-urls":    {"http://localhost:2380"},
	"listen-metrics-urls": nil,
	"feature-gates":       nil,
}

// mayLackVariables reports whether the launch, whose arguments have these flags, may have had variables that the log
// does not show.
func (l *launch) mayLackVariables(flags []Setting) bool {
	return len(l.variables) == 0 && (l.mayBeInLogFile(flags) || l.hasUnexplainedSetting(flags))
}

// mayBeInLogFile reports whether the flags send the log to another place than standard error. A journal has both.
func (l *launch) mayBeInLogFile(flags []Setting) bool {
	isOther := func(output string) bool { return !slices.Contains([]string{"", "default", "stderr"}, output) }
	return l.host == "" && slices.ContainsFunc(strings.Split(findSetting(flags, "log-outputs").Value(), ","), isOther)
}

// hasUnexplainedSetting reports whether startMessage shows a value that is neither the default nor set by a flag.
func (l *launch) hasUnexplainedSetting(flags []Setting) bool {
	isUnexplained := func(field, flag string, defaults ...string) bool {
		value := scalar(l.fields[field])
		maySet := func(s Setting) bool { return maySetField(s.Name, flag) }
		return value != "" && !slices.Contains(defaults, value) && !slices.ContainsFunc(flags, maySet)
	}
	for field, defaults := range unsetValues {
		if isUnexplained(field, field, defaults...) {
			return true
		}
	}
	return slices.ContainsFunc(loggedTuning, func(s loggedSetting) bool {
		return s.usual != "" && isUnexplained(s.field, s.flagName(), s.usual)
	})
}

// maySetField reports whether the flag can change what startMessage shows for the setting.
func maySetField(flag, setting string) bool {
	switch {
	case foldName(flag) == foldName(setting):
		return true
	case setting == "election-timeout": // it is logged in whole heartbeats
		return flag == "heartbeat-interval"
	case setting == "feature-gates": // etcd 3.6 turns some experimental flags into gates
		return strings.HasPrefix(flag, "experimental-")
	}
	return false
}
