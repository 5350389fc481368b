package numbers

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// maxDescribed is how many disturbances Describe names.
const maxDescribed = 3

// DisturbanceDescribe gives the cause and the time of the longest disturbances, in the order of time: "other work took
// 85 % of the CPU time from 11.9 to 17.7 s".
func DisturbanceDescribe(all []results.Disturbance) (text string) {
	longest := slices.SortedStableFunc(slices.Values(all), func(a, b results.Disturbance) int {
		return cmp.Compare(disturbanceLength(b), disturbanceLength(a))
	})[:min(len(all), maxDescribed)]
	for _, d := range all {
		if !slices.Contains(longest, d) {
			continue
		}
		if text != "" {
			text += "; "
		}
		text += fmt.Sprintf("%s from %.1f to %.1f s", causeText(d), d.Span[0], d.Span[1])
	}
	if more := len(all) - len(longest); more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	return text
}

func causeText(d results.Disturbance) string {
	switch {
	case d.Cause == results.DisturbedByCPU:
		return fmt.Sprintf("other work took %.0f %% of the CPU time", d.Percent)
	case d.Cause == results.DisturbedByStandstill:
		return "the machine stood still"
	case d.Excuses:
		return "other work kept the disk busy"
	}
	return "the store or other work kept a disk busy"
}
