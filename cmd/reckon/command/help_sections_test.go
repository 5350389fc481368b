package command

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func listedFlags(help string) (names []string) {
	for _, m := range regexp.MustCompile(`(?m)^ {2}(?:-., | {4})--([a-z0-9-]+)`).FindAllStringSubmatch(help, -1) {
		names = append(names, m[1])
	}
	return names
}

func TestHelpOfARunShowsTheMostUsedFlags(t *testing.T) {
	for line, want := range map[string]string{
		"etcd simple uniform leader":                   "leader balance slo signal etcd-flag write-ratio",
		"etcd wan uniform,kibishii,watch,lease kill-n": "wan-regions kill-n",
		"etcd simple app slow-disk":                    "app disk-delay",
		"program simple uniform none":                  "program",
	} {
		help := printedAt(t, 0, append(strings.Fields(line), "-h")...)
		got := listedFlags(help)
		all := listedFlags(printedAt(t, 0, append(strings.Fields(line), "--"+helpAll)...))
		isMissing := func(name string) bool { return !slices.Contains(got, name) }
		assert.LessOrEqual(t, len(got), maxHelpFlags, "%s: want at most %d flags, with %s", line, maxHelpFlags, want)
		assert.False(t, slices.ContainsFunc(strings.Fields(want), isMissing),
			"%s: got %v, want at most %d flags, with %s", line, got, maxHelpFlags, want)
		if more := "lists " + strconv.Itoa(len(all)-len(got)) + " more"; !strings.Contains(help, more) {
			t.Errorf("%s: got\n%s\nwant %q", line, help, more)
		}
	}
}

func TestFrequentFlagsExist(t *testing.T) {
	flags := newRoot().Flags()
	for _, name := range slices.Concat(commonFlags, frequentFlags) {
		if flags.Lookup(name) == nil {
			t.Errorf("got no flag --%s of a run", name)
		}
	}
}
