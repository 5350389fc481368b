package app

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseGroups(t *testing.T) {
	for entries, want := range map[string]string{
		"a,b":     "map[a: b:]",
		"a,a":     "map[a:]",
		"b+a,c":   "map[a:b+a b:b+a c:]",
		"a+b,c+d": "map[a:a+b b:a+b c:c+d d:c+d]",
		"a+b,b+c": "b is named twice",
		"a,a+b":   "a is named twice",
		"a+a":     "a is named twice",
		"a+":      `unknown service ""`,
		"a+etcd":  `unknown service "etcd"`,
	} {
		got := fmt.Sprint(parseGroups(strings.Split(entries, ","), []string{"a", "b", "c", "d"}))
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", entries, got, want)
		}
	}
}
