package matrix_test

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results/matrix"
)

func TestListsWithMixedCommasSayHowTheyWereRead(t *testing.T) {
	for flags, want := range map[string]string{
		"rate: [100, 2,500]":                     "m.yaml:2: warning: every comma separates two values",
		"rate: [1,000, 2,500]":                   "[1, 000, 2, 500]",
		"rate: [100,\n 2,500]":                   "[100, 2, 500]",
		"link-latency: [1,5ms, 20ms]":            "[1, 5ms, 20ms]",
		"wan-regions: [[zürich,bern, genève]]":   "[zürich, bern, genève]",
		"rate: [100, 2500]":                      "",
		"rate: [100,200,500]":                    "",
		"rate: [100,200,500,], duration: 1s":     "",
		"rate: [&a 100,200,500]":                 "",
		"wan-regions: ['a,b', 'c,d', 'e,f']":     "",
		"wan-regions: [[a,b,c], [d,e,f], [g,h]]": "",
	} {
		text := "{system: etcd, topology: wan, workload: uniform, fault: none,\n flags: {" + flags + "}}"
		f, err := matrix.Parse("m.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(f.Notes(), "\n"); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
	}
}
