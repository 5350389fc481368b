// Package wording writes short text for people: counts with their nouns, and shortened labels.
package wording

import "strconv"

// Count returns "1 run" or "3 runs". The noun must have a regular plural.
func Count(n int, singular string) string {
	if n == 1 {
		return "1 " + singular
	}
	return strconv.Itoa(n) + " " + singular + "s"
}
