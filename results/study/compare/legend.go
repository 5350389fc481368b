package compare

import (
	"path"
	"regexp"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// pathPattern matches a path within a value, as in etcd@/home/me/etcd/bin/etcd.
var pathPattern = regexp.MustCompile(`(^|[@= ])(\.{0,2}/[^ ]+)`)

// Legends returns display labels for the values of an axis. It shortens paths to the fewest trailing elements that
// tell the values apart, and shows timelines as they are typed.
func Legends(values []string) []string {
	for keep := 1; ; keep++ {
		short := make([]string, len(values))
		seen := map[string]string{}
		cut := false
		apart := true
		for i, v := range values {
			short[i] = pathPattern.ReplaceAllStringFunc(conditions.WithTypedTimelines(v), func(found string) string {
				m := pathPattern.FindStringSubmatch(found)
				parts := strings.Split(strings.Trim(path.Clean(m[2]), "/"), "/")
				if len(parts) <= keep {
					return found
				}
				cut = true
				return m[1] + strings.Join(parts[len(parts)-keep:], "/")
			})
			if other, taken := seen[short[i]]; taken && other != v {
				apart = false
			}
			seen[short[i]] = v
		}
		if apart || !cut {
			return short
		}
	}
}

// Legend returns Legends(values)[i]. Only the label of a path depends on the other values, so the rest are fast.
func Legend(values []string, i int) string {
	if typed := conditions.WithTypedTimelines(values[i]); !pathPattern.MatchString(typed) {
		return typed
	}
	return Legends(values)[i]
}
