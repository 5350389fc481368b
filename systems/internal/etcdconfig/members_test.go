package etcdconfig

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// memberValues returns max-wals and snapshot-count of each member of the file.
func memberValues(t *testing.T, file string) string {
	t.Helper()
	known := knownFlags()
	known.String("name", "", "")
	known.String("data-dir", "", "")
	known.Bool("version", false, "")
	c, err := Parse([]byte(file), known, around)
	if err != nil || len(c.Missed) > 0 {
		t.Fatalf("%q: got %v, and missed %v", file, err, c.Missed)
	}
	var all []string
	for _, m := range append([]Config{c}, c.Others...) {
		all = append(all, m.Value("max-wals")+"/"+m.Value("snapshot-count"))
	}
	return strings.Join(all, " ")
}

func pod(kind, container string) string {
	return fmt.Sprintf("{kind: %s, spec: {containers: [{image: example/etcd, %s}]}}", kind, container)
}

const (
	nearCommand = "command: [etcd, --max-wals=1, --snapshot-count=5]"
	farCommand  = "command: [etcd, --max-wals=9]"
)

var severalMembers = map[string]string{
	"flags":        "etcd --name a --max-wals 1 --snapshot-count 5 &\netcd --name b --max-wals 9 &\nwait",
	"no names":     "etcd --max-wals 1 --snapshot-count 5 & etcd --max-wals 9",
	"last wins":    "etcd --name a --max-wals 7 --snapshot-count 5 --max-wals 1 &\netcd --name b --max-wals 9 &",
	"restarted":    "etcd --name a --snapshot-count 5\netcd --name b --max-wals 9\netcd --name a --max-wals 1",
	"prefixes":     "ETCD_MAX_WALS=1 ETCD_SNAPSHOT_COUNT=5 etcd &\nETCD_MAX_WALS=9 etcd &",
	"shared":       "export ETCD_MAX_WALS=9\netcd --name a --max-wals 1 --snapshot-count 5 &\netcd --name b &",
	"other name":   "pg --name db\n$BIN --name a --max-wals 1 --snapshot-count 5 &\n$BIN --name b --max-wals 9",
	"nested":       `sh -c "etcd --name a --max-wals 1 --snapshot-count 5 & etcd --name b --max-wals 9"`,
	"pods":         "---\n" + pod("Pod", nearCommand) + "\n---\n" + pod("Pod", farCommand),
	"a list":       "{kind: List, items: [" + pod("Pod", nearCommand) + ", " + pod("Pod", farCommand) + "]}",
	"one pod":      pod("Pod", nearCommand+"}, {image: example/etcd, "+farCommand),
	"etcd's files": "name: a\nmax-wals: 1\nsnapshot-count: 5\n---\nname: b\nmax-wals: 9\n",
	"exports": `export ETCD_NAME=a ETCD_MAX_WALS=1 ETCD_SNAPSHOT_COUNT=5
nohup etcd &
export ETCD_NAME=b ETCD_MAX_WALS=9 ETCD_SNAPSHOT_COUNT=
etcd &`,
	"variables of flags": `NEAR="--max-wals 1 --snapshot-count 5"
FAR="--max-wals 9 $FAR"
etcd --name a $NEAR &
etcd --name b ${FAR} &`,
	"containers": `docker pull example/etcd:v3
docker rm -f etcd
docker run --rm example/etcd:v3 etcd --version
docker run -d -e ETCD_MAX_WALS=1 example/etcd:v3 etcd --name a --snapshot-count 5
docker run -d -e ETCD_MAX_WALS=9 example/etcd:v3 etcd --name b
etcd grpc-proxy start --data-dir /proxy`,
	"pods and others": "---\n" + strings.Join([]string{
		pod("Job", "env: [{name: ETCD_DATA_DIR, value: /d}]"), "kind: Service",
		pod("Pod", "command: [etcd, grpc-proxy, start, --data-dir=/p]"),
		pod("Pod", "command: [etcdutl, defrag, --data-dir=/d]"),
		pod("Pod", `env: [{name: ETCD_MAX_WALS, value: "1"}, {name: ETCD_SNAPSHOT_COUNT, value: "5"}]`),
		pod("Pod", farCommand),
	}, "\n---\n"),
}

func TestEachMemberOfAFileKeepsItsOwnSettings(t *testing.T) {
	for name, file := range severalMembers {
		if got, want := memberValues(t, file), "1/5 9/"; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestOneMemberTakesTheLastValue(t *testing.T) {
	for name, file := range map[string]string{
		"branches": "if a; then etcd --name a --snapshot-count 5 --max-wals 9; else etcd --name a --max-wals 1; fi",
		"one disk": "etcd --data-dir d --snapshot-count 5 --max-wals 9\netcd --data-dir d --max-wals 1",
		"drop-in":  "ExecStart=/bin/etcd --snapshot-count 5 --max-wals 9\nExecStart=/bin/etcd --max-wals 1",
		"renamed":  "ETCD_NAME=a\nETCD_MAX_WALS=9\nETCD_SNAPSHOT_COUNT=5\nETCD_NAME=b\nETCD_MAX_WALS=1",
		"installer": "ETCD_NAME=x\netcd --version\nsudo mkdir /var/lib/etcd\n" +
			"etcd --name a --snapshot-count 5 --max-wals 1\nsudo systemctl start etcd",
	} {
		if got, want := memberValues(t, file), "1/5"; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestOnlySoManyMembersAreExamined(t *testing.T) {
	for _, member := range []string{"etcd --max-wals 1 &\n", "---\n" + pod("Pod", nearCommand) + "\n"} {
		c, err := Parse([]byte(strings.Repeat(member, 2*maxStarts)), knownFlags(), around)
		if err != nil || len(c.Others) != maxStarts-1 || len(c.Unread) != 1 {
			t.Errorf("%q: got %d others, the unread %q and %v, want %d and a note",
				member, len(c.Others), c.Unread, err, maxStarts-1)
		}
	}
}

func TestFunctionsGetTheVariablesThatAreSetBeforeTheirCalls(t *testing.T) {
	const a, b = "a() {\netcd --name a\n}\n", "b(){\netcd --name b --max-wals 9\n}\n"
	const export = "export ETCD_SNAPSHOT_COUNT=5\n"
	for file, want := range map[string]string{
		a + b + export + "a & b":                                    "/5 9/5",
		a + export + b + "a & b":                                    "/5 9/5",
		"ETCD_SNAPSHOT_COUNT=1\n" + a + b + export + "a & b":        "/5 9/5",
		a + export + "a &\netcd --name b --max-wals 9":              "/5 9/5",
		"etcd --name a &\n" + b + export + "b":                      "/ 9/5",
		"f() {\n" + export + "}\nf\netcd --name a &\netcd --name b": "/5 /5",
	} {
		if got := memberValues(t, file); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestAStartThatIsKilledAtOnceIsNoMember(t *testing.T) {
	const setup, a, b = "etcd --data-dir d &\n", "etcd --name a --max-wals 1 &\n", "etcd --name b --max-wals 9 &\n"
	for file, want := range map[string]string{
		setup + "kill $!\n" + a:        "1/",
		setup + "pkill etcd\n" + a + b: "1/ 9/",
		a + b + "kill $!\n" + setup:    "1/ 9/ /",
		setup + "sleep 1\n" + a:        "/ 1/",
	} {
		if got := memberValues(t, file); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestSettingsThatNoMemberGetsAreListed(t *testing.T) {
	const file = "etcd --max-wals 1 &\netcd --max-wals 2 &\nexport ETCD_SNAPSHOT_COUNT=5 ETCD_MAX_WALS=2 ETCD_NAME="
	if c, err := Parse([]byte(file), knownFlags(), around); err != nil || fmt.Sprint(c.Unused) != "[snapshot-count]" {
		t.Errorf("got %q and %v, want snapshot-count", c.Unused, err)
	}
}

func TestNestedShellsTakeLittleMemory(t *testing.T) {
	script := "etcd --name a --max-wals 1; etcd --name b"
	for range 5 {
		quoted := "'" + strings.ReplaceAll(script, "'", `'"'"'`) + "'"
		script = "sh -c " + quoted + "; sh -c " + quoted
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := memberValues(t, script)
	runtime.ReadMemStats(&after)
	if mb := (after.TotalAlloc - before.TotalAlloc) >> 20; !strings.HasPrefix(got, "1/ /") || mb > 100 {
		t.Errorf("got the members %.20q with %d MiB, want two with at most 100 MiB", got, mb)
	}
}
