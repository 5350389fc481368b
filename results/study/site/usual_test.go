package site

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results/study/archive"
)

func TestTitlesLeaveOutUsualFlags(t *testing.T) {
	of := func(args string, flags ...string) archive.Configuration {
		return archive.Configuration{Args: args, Flags: flags}
	}
	for name, tc := range map[string]struct {
		all           []archive.Configuration
		common, short []string
	}{
		"more than half have it": {
			all: []archive.Configuration{
				of("etcd leader", "duration=9s", "rate=5"), of("etcd pause", "duration=9s", "rate=5"),
				of("etcd none", "duration=12s", "rate=5"), of("memory none"),
			},
			common: []string{"rate=5"},
			short: []string{
				"etcd leader duration=9s", "etcd pause duration=9s", "etcd none duration=12s", "memory none rate by default",
			},
		},
		"two are too few": {
			all:   []archive.Configuration{of("a", "x=1"), of("b", "x=1")},
			short: []string{"a x=1", "b x=1"},
		},
		"a part of a value is no flag": {
			all: []archive.Configuration{
				of("a", "faults=leader at=2s"), of("b", "faults=pause at=2s"), of("c", "faults=isolate at=2s"),
			},
			short: []string{"a faults=leader at=2s", "b faults=pause at=2s", "c faults=isolate at=2s"},
		},
	} {
		common, short := splitUsualFlags(tc.all)
		assert.Equal(t, tc.common, common, name)
		assert.Equal(t, tc.short, short, name)
	}
}
