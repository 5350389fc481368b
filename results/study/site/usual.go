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
	for _, one := range series {
		titles = append(titles, cmp.Or(shortNames[one.Configuration], one.Configuration))
		hasShortName = hasShortName || shortNames[one.Configuration] != ""
	}
	var common []string
	if !hasShortName {
		common, titles = usual(titles)
	}
	for i, one := range series {
		titles[i] += hitTexts[one.Hit]
	}
	return titles, strings.Join(common, " ")
}

var hitTexts = map[string]string{
	conditions.LeaderHit: ": hits on the leader", conditions.FollowerHit: ": hits on a follower",
}

// usual returns the flags that more than half of the configurations have, and the configurations without
// them. A title keeps such a flag if its value differs, and has "by default" if it is not given.
func usual(configurations []string) (common []string, short []string) {
	count := map[string]int{}
	for _, c := range configurations {
		for _, f := range flagsOf(c) {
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
		all := strings.Fields(c)
		var title []string
		for _, f := range all {
			if !slices.Contains(common, f) {
				title = append(title, f)
			}
		}
		for _, f := range common {
			name, _, _ := strings.Cut(f, "=")
			if !slices.ContainsFunc(all, func(g string) bool { return strings.HasPrefix(g, name+"=") }) {
				title = append(title, name+" by default")
			}
		}
		short = append(short, strings.Join(title, " "))
	}
	return common, short
}

func flagsOf(configuration string) []string {
	return slices.DeleteFunc(strings.Fields(configuration), func(w string) bool { return !strings.Contains(w, "=") })
}
