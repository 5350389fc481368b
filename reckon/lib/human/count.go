package human

import (
	"strings"
)

// CountOf returns "1 run" or "1,200 runs". The noun must have a regular plural.
func CountOf(n int, singular string) string {
	if n == 1 {
		return "1 " + singular
	}
	return Count(n) + " " + singular + "s"
}

// JoinFirst joins the first n items, and counts the rest: "n1, n2, n3 and 2 more".
func JoinFirst(items []string, n int) string {
	if len(items) <= n {
		return strings.Join(items, ", ")
	}
	return strings.Join(items[:n], ", ") + " and " + Count(len(items)-n) + " more"
}

// OutOf formats a part of a whole: "0 of 1,605".
func OutOf[N ~int | ~int64](n, whole N) string { return Count(n) + " of " + Count(whole) }
