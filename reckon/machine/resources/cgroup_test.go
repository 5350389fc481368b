package resources

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
)

type files = map[string]string

func groupWith(t *testing.T, all files) Cgroup {
	t.Helper()
	dir := t.TempDir()
	for name, text := range all {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text+"\n"), 0o644))
	}
	return Cgroup{filepath.Join(dir, "cgroup.procs")}
}

func TestUnreached(t *testing.T) {
	cpu := reckon.Limits{CPU: 0.1}
	memory := reckon.Limits{Memory: 1 << 20}
	disk := reckon.Limits{IO: 500_000}
	const v1 = "blkio.throttle.io_service_bytes"
	for name, tc := range map[string]struct {
		limits reckon.Limits
		files  files
		want   string
	}{
		"throttled":             {cpu, files{"cpu.stat": "nr_periods 40\nnr_throttled 1"}, ""},
		"never throttled":       {cpu, files{"cpu.stat": "nr_periods 40\nnr_throttled 0"}, "CPU time"},
		"reclaimed, version 2":  {memory, files{"memory.events": "high 0\nmax 3\noom_kill 0"}, ""},
		"roomy, version 2":      {memory, files{"memory.events": "high 4\nmax 0\noom_kill 0"}, "memory"},
		"reclaimed, version 1":  {memory, files{"memory.failcnt": "0", "memory.memsw.failcnt": "9"}, ""},
		"roomy, version 1":      {memory, files{"memory.failcnt": "0", "memory.memsw.failcnt": "0"}, "memory"},
		"peak at the limit":     {memory, files{"memory.memsw.max_usage_in_bytes": "1048576"}, ""},
		"limit within a page":   {reckon.Limits{Memory: 1<<20 + 9}, files{"memory.max_usage_in_bytes": "1048576"}, ""},
		"peak below the limit":  {memory, files{"memory.max_usage_in_bytes": "900000"}, "memory"},
		"killed":                {memory, files{"memory.oom_control": "oom_kill 1"}, ""},
		"written, version 2":    {disk, files{"io.stat": "7:0 rbytes=0 wbytes=10001 rios=0 wios=1"}, ""},
		"within one slice":      {disk, files{"io.stat": "7:0 rbytes=9000 wbytes=9000"}, "disk bandwidth"},
		"written to another":    {disk, files{"io.stat": "7:1 rbytes=0 wbytes=900000"}, "disk bandwidth"},
		"read, version 1":       {disk, files{v1: "7:0 Read 20000\n7:0 Write 0\nTotal 20000"}, ""},
		"idle disk, version 1":  {disk, files{v1: "7:0 Read 0\n8:0 Write 90000\nTotal 90000"}, "disk bandwidth"},
		"one of several limits": {reckon.Limits{CPU: 1, Memory: 1}, files{"cpu.stat": "nr_throttled 2"}, "memory"},
	} {
		if got := strings.Join(groupWith(t, tc.files).Unreached(tc.limits, "7:0"), ", "); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestOutOfMemory(t *testing.T) {
	for _, tc := range []struct {
		file, text string
		want       bool
	}{
		{"memory.events", "max 9\noom 1\noom_kill 1\noom_group_kill 0", true},
		{"memory.events", "max 9\noom 1\noom_kill 0", false},
		{"memory.oom_control", "oom_kill_disable 0\nunder_oom 0\noom_kill 2", true},
		{"memory.oom_control", "oom_kill_disable 1\nunder_oom 1\noom_kill 0", false},
		{"cpu.stat", "nr_throttled 1", false},
	} {
		if got := groupWith(t, files{tc.file: tc.text}).OutOfMemory(); got != tc.want {
			t.Errorf("%s has %q: got %v, want %v", tc.file, tc.text, got, tc.want)
		}
	}
}

func FuzzCounters(f *testing.F) {
	f.Add("7:0 rbytes=1 wbytes=2\n\n7:0")
	f.Fuzz(func(t *testing.T, text string) {
		read, written := groupWith(t, files{"io.stat": text}).Transferred("7:0")
		if !strings.Contains(text, "7:0") && read+written > 0 {
			t.Errorf("got %d and %d bytes for a device that is not listed", read, written)
		}
	})
}
