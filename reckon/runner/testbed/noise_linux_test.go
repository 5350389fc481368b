package testbed

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// parseStat reads text as the content of /proc/stat.
func parseStat(t *testing.T, text string) procfs.Stat {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/stat", []byte(text), 0o666))
	proc, err := procfs.NewFS(dir)
	require.NoError(t, err)
	stat, err := proc.Stat()
	require.NoError(t, err)
	return stat
}

func TestStealCountsEveryCPUOfTheCommand(t *testing.T) {
	const stat = "cpu  60 0 0 180 0 0 0 60\ncpu0 20 0 0 30 0 0 0 50\ncpu1 20 0 0 70 0 0 0 10\ncpu2 20 0 0 80 0 0 0 0\n"
	for cpus, want := range map[int]float64{1: 50, 2: 30, 3: 20} {
		var now noise
		now.addCPUs(parseStat(t, stat), func(cpu int) bool { return cpu < cpus })
		if got := now.percentagesSince(noise{})["steal_pct"]; got != want {
			t.Errorf("%d CPUs: got steal_pct %v, want %v", cpus, got, want)
		}
	}
}

func TestOtherWorkIsWhatTheCommandDidNotUse(t *testing.T) {
	for _, tc := range []struct {
		name, stat string // user nice system idle iowait irq softirq steal
		own, want  float64
	}{
		{"an idle machine", "cpu 10 0 10 80 0 0 0 0", 20, 0},
		{"the store uses everything", "cpu 90 0 5 0 0 0 5 0", 95, 0},
		{"other programs", "cpu 80 0 20 0 0 0 0 0", 10, 90},
		{"the hypervisor", "cpu 10 0 10 0 0 0 0 80", 20, 80},
		{"work at a lower priority", "cpu 10 80 10 0 0 0 0 0", 20, 0},
		{"checks at a lower priority", "cpu 10 80 10 0 0 0 0 0", 100, 0},
	} {
		now := noise{own: tc.own, ownKnown: true}
		now.addCPUs(parseStat(t, tc.stat), nil)
		got, ok := now.percentagesSince(noise{ownKnown: true})["other_cpu_pct"]
		assert.True(t, ok, tc.name)
		assert.Equal(t, tc.want, got, tc.name)
		for _, last := range []noise{{}, {own: 1000, ownKnown: true}} {
			if got, ok := now.percentagesSince(last)["other_cpu_pct"]; ok {
				t.Errorf("%s, after %+v: got %v, want no value", tc.name, last, got)
			}
		}
	}
}

func TestNicedWorkIsWhatTheCommandDidNotUse(t *testing.T) {
	for own, want := range map[float64]float64{5: 80, 20: 80, 50: 50, 100: 0, 110: 0} {
		now := noise{own: own, ownKnown: true}
		now.addCPUs(parseStat(t, "cpu 10 80 10 0 0 0 0 0"), nil)
		if got := now.percentagesSince(noise{ownKnown: true})["niced_cpu_pct"]; got != want {
			t.Errorf("with %v ticks of its own: got %v, want %v", own, got, want)
		}
	}
}

func TestOtherWorkCountsOnlyOnTheCommandsCPUs(t *testing.T) {
	const stat = "cpu  210 0 0 90 0 0 0 0\ncpu0 10 0 0 90 0 0 0 0\n" +
		"cpu1 100 0 0 0 0 0 0 0\ncpu2 100 0 0 0 0 0 0 0\nintr 7\n"
	for allowed, want := range map[int]int{0: 0, 1: 90, 7: 66} {
		now := noise{own: 10, ownKnown: true}
		now.addCPUs(parseStat(t, stat), func(cpu int) bool { return cpu == allowed })
		if got := now.percentagesSince(noise{ownKnown: true})["other_cpu_pct"]; int(got) != want {
			t.Errorf("on CPU %d: got %v, want %d", allowed, got, want)
		}
	}
}

func TestThrottlingIsAShareOfTheTime(t *testing.T) {
	last := noise{at: time.Now(), quota: 0.5, throttled: time.Minute}
	now := noise{at: last.at.Add(time.Second), quota: 0.5, throttled: last.throttled + 300*time.Millisecond}
	got := now.percentagesSince(last)
	assert.Equal(t, 30.0, got["throttled_pct"], "want 30 % throttled by a quota of 0.5")
	assert.Equal(t, 0.5, got["cpu_quota"], "want 30 % throttled by a quota of 0.5")
	// A percentage above 100 makes a run inconclusive.
	now = noise{at: last.at.Add(resources.SampleInterval), quota: 4, throttled: now.throttled}
	for name, v := range now.percentagesSince(last) {
		if strings.HasSuffix(name, "_pct") && v > 100 {
			t.Errorf("three periods of a quota of four cores: got %s %v, want at most 100", name, v)
		}
	}
	if got := (noise{at: now.at}).percentagesSince(last); len(got) > 0 {
		t.Errorf("without a quota: got %v, want nothing", got)
	}
}
