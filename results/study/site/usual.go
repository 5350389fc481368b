package site

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/archive"
)

// titlesOf returns the title of each series, and the flags that all titles leave out. A configuration has its short
// name, if there is one.
func titlesOf(series []*archive.Series, shortNames map[string]string) (titles []string, usualFlags string) {
	hasShortName := false
	var configurations []archive.Configuration
	for _, one := range series {
		name := one.Configuration.String()
		titles = append(titles, cmp.Or(shortNames[name], name))
		configurations = append(configurations, one.Configuration)
		hasShortName = hasShortName || shortNames[name] != ""
	}
	var common []string
	if !hasShortName {
		common, titles = splitUsualFlags(configurations)
	}
	for i, one := range series {
		titles[i] += hitTexts[one.Hit]
	}
	return titles, strings.Join(common, " ")
}

var hitTexts = map[string]string{
	conditions.LeaderHit: ": hits on the leader", conditions.FollowerHit: ": hits on a follower",
}

// splitUsualFlags returns the flags that more than half of the configurations have, and the configurations without
// them. A title keeps such a flag if its value differs, and has "by default" if it is not given.
func splitUsualFlags(configurations []archive.Configuration) (common []string, short []string) {
	count := map[string]int{}
	for _, c := range configurations {
		for _, f := range c.Flags {
			count[f]++
		}
	}
	for f, n := range count {
		if 2*n > len(configurations) && len(configurations) > 2 {
			common = append(common, f)
		}
	}
	slices.Sort(common)
	for _, c := range configurations {
		title := []string{c.Args}
		for _, f := range c.Flags {
			if !slices.Contains(common, f) {
				title = append(title, f)
			}
		}
		for _, f := range common {
			name, _, _ := strings.Cut(f, "=")
			if !slices.ContainsFunc(c.Flags, func(g string) bool { return strings.HasPrefix(g, name+"=") }) {
				title = append(title, name+" by default")
			}
		}
		short = append(short, strings.Join(title, " "))
	}
	return common, short
}
