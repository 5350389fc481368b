package resources

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEnvironment(t *testing.T) {
	got := Environment([]string{
		"PATH=/bin", "GOMAXPROCS=1", "GOGC=50", "GOGCCFLAGS=-fPIC", "GOFLAGS=-v", "GODEBUG=", "GRPC_GO_RETRY=off",
		"GRPC_DEFAULT_SSL_ROOTS_FILE_PATH=/ca.crt",
	})
	if want := []string{"GOGC=50", "GOMAXPROCS=1", "GRPC_GO_RETRY=off"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

const (
	mountV2     = "30 24 0:26 / /cg rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n"
	mountV1     = "31 24 0:27 / /cg/cpu rw - cgroup cgroup rw,cpu,cpuacct\n"
	mountCPUSet = "32 24 0:28 / /cg/cpuset rw - cgroup cgroup rw,cpuset\n"
	mountOwnV1  = "31 24 0:27 /docker/a /cg/cpu ro - cgroup cgroup rw,cpu,cpuacct\n"
)

func machine(groups, mounts string, files map[string]string) fstest.MapFS {
	root := fstest.MapFS{"proc/self/cgroup": {Data: []byte(groups)}, "proc/self/mountinfo": {Data: []byte(mounts)}}
	for name, text := range files {
		root["cg/"+name] = &fstest.MapFile{Data: []byte(text + "\n")}
	}
	return root
}

func TestQuota(t *testing.T) {
	type files = map[string]string
	const stat = "nr_periods 40\nnr_throttled 30\nthrottled_usec 9"
	v1 := func(dir, quota string) files {
		return files{dir + "/cpu.cfs_quota_us": quota, dir + "/cpu.cfs_period_us": "100000", dir + "/cpu.stat": stat}
	}
	for _, tc := range []struct {
		name, groups, mounts string
		files                files
		cores                float64
		throttled            time.Duration
	}{
		{"nothing is mounted", "0::/a\n", "", nil, 0, 0},
		{"no limit in version 2", "0::/a\n", mountV2, files{"a/cpu.max": "max 100000"}, 0, 0},
		{"no limit in version 1", "3:cpu,cpuacct:/a\n", mountV1, v1("cpu/a", "-1"), 0, 0},
		{
			"a container with version 2", "0::/\n", mountV2,
			files{"cpu.max": "34000 100000", "cpu.stat": stat}, 0.34, 3 * time.Second,
		},
		{
			"a pod with a lower limit than its container", "0::/pod/a\n", mountV2,
			files{"pod/a/cpu.max": "200000 100000", "pod/cpu.max": "25000 50000", "pod/cpu.stat": stat},
			0.5, 1500 * time.Millisecond,
		},
		{
			"both versions", "4:cpuset:/b\n3:cpu,cpuacct:/a\n0::/\n", mountCPUSet + mountV2 + mountV1,
			v1("cpu/a", "150000"), 1.5, 3 * time.Second,
		},
		{"a container with version 1", "3:cpu,cpuacct:/docker/a\n", mountOwnV1, v1("cpu", "34000"), 0.34, 3 * time.Second},
		{
			"escaped paths", `0::/a\x2db.scope`, `30 24 0:26 /a\134x2db.scope /cg/my\040group rw - cgroup2 cgroup2 rw`,
			files{"my group/cpu.max": "34000 100000"}, 0.34, 0,
		},
		{"the mount of another group", "3:cpu,cpuacct:/docker/ab\n", mountOwnV1, v1("cpu", "34000"), 0, 0},
		{"a group outside the namespace", "0::/../b\n", mountV2, files{"cpu.max": "34000 100000"}, 0, 0},
	} {
		var cores float64
		var throttled time.Duration
		if q := quotaIn(machine(tc.groups, tc.mounts, tc.files)); q != nil {
			cores = q.Cores
			throttled = q.Throttled()
		}
		assert.Equal(t, tc.cores, cores, tc.name)
		assert.Equal(t, tc.throttled, throttled, tc.name)
	}
}

func TestPressureIsThatOfTheLimitedGroup(t *testing.T) {
	q := quotaIn(machine("0::/pod/a\n", mountV2, map[string]string{"pod/cpu.max": "1000 100000", "pod/a/cpu.max": "max 1"}))
	if !strings.HasSuffix(q.dir, "/pod") {
		t.Errorf("got the group %s, want pod", q.dir)
	}
	q.dir = t.TempDir()
	const text = "some avg10=0.00 avg60=0.00 avg300=0.00 total=7\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=1\n"
	require.NoError(t, os.WriteFile(q.dir+"/io.pressure", []byte(text), 0o666))
	io, cpu := q.Pressure("io").Some, q.Pressure("cpu").Some
	if assert.NotNil(t, io, "want a total of 7 and nothing") {
		assert.Equal(t, uint64(7), io.Total, "want a total of 7 and nothing")
		assert.Nil(t, cpu, "want a total of 7 and nothing")
	}
}

func FuzzQuota(f *testing.F) {
	f.Add("0::/a\n", mountV2, "34000 100000")
	f.Add("3:cpu:/docker/a\n", mountOwnV1, "max 0")
	f.Fuzz(func(t *testing.T, groups, mounts, limit string) {
		if q := quotaIn(machine(groups, mounts, map[string]string{"a/cpu.max": limit})); q != nil && !(q.Cores > 0) {
			t.Errorf("got a quota of %v cores", q.Cores)
		}
	})
}

func TestSendBuffer(t *testing.T) {
	old := map[string]string{SendBufferKey: "131072"}
	user := map[string]string{SendBufferKey: "131072", NetemSendBufferKey: "67108864"}
	for _, tc := range []struct {
		machine map[string]string
		fabric  string
		want    uint64
	}{{nil, "netem", 0}, {old, "netem", 128 << 10}, {user, "netem", MaxBuffer}, {user, "direct", 128 << 10}} {
		if got := SendBuffer(tc.machine, tc.fabric); got != tc.want {
			t.Errorf("%v under %s: got %d, want %d", tc.machine, tc.fabric, got, tc.want)
		}
	}
}
