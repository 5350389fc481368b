package results

import (
	"regexp"
	"strings"
)

// ValueOnly ends the text of a threshold that only its measure's value decides, whatever that value leaves out.
const ValueOnly = " (value only)"

// lastValueOnly is the version of the definitions in b2770565, the last release that judged all thresholds so.
const lastValueOnly = 16

var (
	// pooledOutage matches the names that meant the outage of all clients.
	pooledOutage = regexp.MustCompile(`(?i)^(longest )?(outage|unavailability)( the fault)? ?([<>=])`)
	// partialMeasure matches the names of the measures that leave out operations, clients or single faults.
	partialMeasure = regexp.MustCompile(`(?i)^(latency )?(p[0-9.]+|mean|max)\b|^ttr|^time to recover|after (the )?heal|` +
		`(reads|writes) outage|outage of (reads|writes)|during`)
)

// KeepMeaning returns the text that means today what a threshold meant in b2770565 and before.
func KeepMeaning(threshold string) string {
	end := strings.LastIndexAny(threshold, "<>=")
	if end >= 0 && partialMeasure.MatchString(threshold[:end]) {
		return strings.TrimSuffix(threshold, ValueOnly) + ValueOnly
	}
	return pooledOutage.ReplaceAllString(threshold, "outage of all clients $4")
}

// upgradeThresholds keeps the meaning of an older summary's thresholds.
func upgradeThresholds(s *Summary) {
	if s.Definitions > lastValueOnly {
		return
	}
	for i, t := range s.Thresholds {
		s.Thresholds[i].Name = KeepMeaning(t.Name)
	}
}
