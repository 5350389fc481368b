package matrix

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// formerMeasure matches the name that the outage of all clients had.
var formerMeasure = regexp.MustCompile(`(?i)longest\s+unavailability`)

// refuseFormerNames fails if the thresholds or figures at n have a name that only a stored file may have.
func (p *parser) refuseFormerNames(n *yaml.Node, what string) {
	if p.isStored {
		return
	}
	if name := formerMeasure.FindString(follow(n).Value); name != "" {
		p.fail(n, "%s: %q is now called %q", what, name, "outage of all clients")
	}
	if n.Kind != yaml.MappingNode {
		for _, item := range n.Content {
			p.refuseFormerNames(item, what)
		}
		return
	}
	for entry := range slices.Chunk(n.Content, 2) {
		switch key := entry[0].Value; {
		case former[key] != "":
			p.fail(entry[0], "%s: %s is no longer a key; write limits: [%s]",
				what, key, todaysLimit(key, follow(entry[1]).Value))
		case slices.Contains([]string{"limits", "panel", "x", "measure"}, key): // others have free text
			p.refuseFormerNames(entry[1], what)
		}
	}
}

// todaysLimit returns the limit that a new file has in place of a former key with its value.
func todaysLimit(key, value string) string {
	number, err := strconv.ParseFloat(value, 64)
	switch {
	case err != nil:
		return fmt.Sprintf(former[key], "N")
	case strings.HasPrefix(key, "min_"): // a ratio
		return fmt.Sprintf(former[key], fmt.Sprintf("%.12g%%", 100*number))
	}
	return formerRule(key, number)
}
