// Package wording writes short text for people: counts with their nouns, and shortened lists and labels.
package wording

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
)

// Count returns "1 run" or "1,200 runs". The noun must have a regular plural.
func Count(n int, singular string) string {
	if n == 1 {
		return "1 " + singular
	}
	return amount.Count(n) + " " + singular + "s"
}

// JoinFirst joins the first n items, and counts the rest: "n1, n2, n3 and 2 more".
func JoinFirst(items []string, n int) string {
	if len(items) <= n {
		return strings.Join(items, ", ")
	}
	return strings.Join(items[:n], ", ") + " and " + amount.Count(len(items)-n) + " more"
}
