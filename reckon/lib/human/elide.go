package human

import (
	"regexp"
	"slices"
	"sort"
	"strings"
)

var wordPattern = regexp.MustCompile(`[^ \n,/]*[ \n,/]+|[^ \n,/]+`)

func splitWords(s string) []string { return wordPattern.FindAllString(s, -1) }

func splitRunes(s string) []string { return strings.Split(s, "") }

// Elide returns the label with "…" in place of some parts, so that it fits. It keeps both ends, and each place at which
// it first differs from one of its peers, even if those alone do not fit. It cuts words only if it must.
func Elide(label string, peers []string, fits func(string) bool) string {
	short := label
	for _, split := range []func(string) []string{splitWords, splitRunes} {
		if fits(short) {
			break
		}
		parts := split(label)
		anchors := []int{0, len(parts) - 1}
		for _, peer := range peers {
			anchors = append(anchors, commonPrefix(parts, split(peer)))
		}
		slices.Sort(anchors)
		anchors = slices.Compact(anchors)
		reach := sort.Search(len(parts), func(reach int) bool { return !fits(keepNear(parts, anchors, reach+1)) })
		short = keepNear(parts, anchors, reach)
	}
	return short
}

// commonPrefix returns the number of parts with which both begin.
func commonPrefix(a, b []string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// keepNear joins the parts whose indexes are within reach of an anchor.
func keepNear(parts []string, anchors []int, reach int) string {
	isKept := func(i int) bool {
		return slices.ContainsFunc(anchors, func(a int) bool { return a-reach <= i && i <= a+reach })
	}
	var b strings.Builder
	for i, part := range parts {
		switch {
		case isKept(i):
			b.WriteString(part)
		case isKept(i + 1):
			separator := part[len(strings.TrimRight(part, " \n,/")):]
			b.WriteString("…" + separator)
		}
	}
	return b.String()
}
