package config

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// certainScripts give max-wals the value 3, whatever they run.
var certainScripts = []string{
	"ETCD_MAX_WALS=1\nETCD_NAME=a\nexport ETCD_MAX_WALS=3\netcd",
	"A=3\nB=$A\nA=1\netcd --max-wals $B",
	"N=${N:-3}\nmkdir d\netcd --max-wals \"$N\"",
	": \"${ETCD_MAX_WALS:=3}\"\nexport ETCD_MAX_WALS\nexec etcd \"$@\"",
	"WALS=1\n. lib.sh\netcd --max-wals ${WALS}",
	"etcd --max-wals 1 --max-wals 3",
	"if x; then export ETCD_MAX_WALS=1; fi\netcd --max-wals 3",
	"export ETCD_MAX_WALS=3 && etcd",
	"ETCD_MAX_WALS=3 export ETCD_MAX_WALS",
	"N=3\nN=1 export PATH\netcd --max-wals $N",
	"A=`cat <<END\na\nEND`\netcd --max-wals 3",
	"if x; then etcd --max-wals 3; fi",
	"x || ETCD_MAX_WALS=3 etcd",
	"case $1 in start) etcd --name a --max-wals 3;; recover) etcd --name a --force-new-cluster;; esac",
	"etcd --data-dir d &\nkill $!\nexec etcd --name a --max-wals 3",
	"start() { etcd --name a & etcd --name b & }\nconfigure() { export ETCD_MAX_WALS=3; }\nconfigure; start",
	"run() { export ETCD_MAX_WALS=3; etcd --name a; }\nrecover() { etcd --force-new-cluster; }",
	"for i in 1 2 3; do etcd --name n$i --max-wals 3 & done",
	"if x; then N=a; else N=b; fi\netcd --name $N --data-dir /$N --max-wals 3",
	"ARGS=\"--name $(hostname) --max-wals 3\"\nif x; then ARGS=\"$ARGS --force-new-cluster\"; fi\netcd $ARGS",
	"args=(--name a)\nargs+=(--max-wals 3)\netcd \"${args[@]}\"",
	"backup --max-wals 1 --snapshot-count 5\nETCD_MAX_WALS=2 ./test\necho etcd --max-wals 4\netcd --max-wals 3",
	"ETCD_NAME=x\netcd --version\nsudo mkdir /var/lib/etcd\netcd --name a --max-wals 3\nsudo systemctl start etcd",
	"$BIN --name a --max-wals 3",
	"start-stop-daemon --start --exec /usr/bin/etcd -- --max-wals 3",
	"su etcd -c 'etcd --max-wals 3'",
	"env ETCD_MAX_WALS=3 sh -c 'exec etcd'",
	"export ETCD_MAX_WALS=3\ndocker run -e ETCD_MAX_WALS example/etcd",
	"docker run --env-file three.env example/etcd",
	"[Service]\nEnvironmentFile=three.env\nEnvironment=ETCD_MAX_WALS=1",
	"# /lib/systemd/system/three.service\n[Service]\nEnvironmentFile=-%p.env",
	"[Service]\n#ExecStart=etcd \\\n#  --max-wals 1\nExecStart=etcd \\\n#  --name a \\\n  --max-wals 3",
	"[Service]\nEnvironmentFile=flags.env\nExecStart=etcd $OPTS",
	"f() { etcd \"$@\"; }\nf --max-wals 3",
	"ExecStart=/bin/etcd --name <NAME> --data-dir {{ d | default('/d') }} --max-wals 3",
	"cat >etcd.env <<END\nETCD_MAX_WALS=3\nEND\ncat >api.service <<END\n[Service]\nEnvironmentFile=/gone\nEND",
	"cat >etcd.env <<END\nETCD_MAX_WALS=3 # few\nEND",
	"curl x | sh -s - server --etcd-arg max-wals=3 --snapshot-count 5",
}

func TestASettingWithOneValueIsUsed(t *testing.T) {
	for _, file := range certainScripts {
		checkFiles(t, map[string]string{file: "max-wals=3"})
	}
}

// openScripts leave max-wals open. Each has a part of the reason.
var openScripts = map[string]string{
	"N=3\nif x; then N=1; fi\netcd --max-wals $N":       "condition on line 2, but has a value from line 1",
	"case $1 in a) export ETCD_MAX_WALS=1;; esac\netcd": "ETCD_MAX_WALS is assigned under a condition on line 1",
	"x && export ETCD_MAX_WALS=1\netcd":                 "condition on line 1",
	"x || N=1\netcd --max-wals ${N:-3}":                 "condition on line 1",
	"x && N=1\nN=${N:-3}\netcd --max-wals $N":           "condition on line 1",
	"x || ETCD_MAX_WALS=1":                              "condition on line 1",
	"x && . lib.sh\netcd --max-wals $WALS":              "condition on line 1 of lib.sh",
	"A=--name=a\nx && A=\"$A --max-wals 1\"\netcd $A":   "condition on line 2",
	"x && A=--max-wals=1\nA+=' --name a'\netcd $A":      "condition on line 1",
	"\nsh -c '\nx && N=1\netcd --max-wals $N'":          "condition on line 3",
	"export ETCD_MAX_WALS=3\nunset ETCD_MAX_WALS\netcd": "ETCD_MAX_WALS is unset on line 2",

	"N=1\nmkdir d\nN=3\netcd --max-wals $N":                    "N has different values on line 1 and line 3",
	"f() { X=$N; }\nN=1\nf\nN=3\netcd --max-wals $X":           "N has different values on line 2 and line 4",
	"N=3\nfor N in 1 2; do etcd --max-wals $N; done":           "N has different values on line 1 and line 2",
	"etcd --max-wals 1 &\nkill $!\netcd --max-wals 3":          "it has different values on line 1 and line 3",
	"ExecStart=etcd --max-wals 1\nExecStart=etcd --max-wals 3": "it has different values on line 1 and line 2",
	"f() { etcd --max-wals 1 \"$@\"; }\nf --max-wals 3":        "it has different values on line 1 and line 2",

	"cat >d.conf <<END\nEnvironment=ETCD_MAX_WALS=1\nEND\netcd --max-wals 3": "on line 2 and line 4",

	"name: a\nmax-wals: 1\n---\nname: b":                       "it is set on line 2, but not for the member",
	"etcd --name a --max-wals 3 &\netcd --name b":              "on line 1, but not for the member on line 2",
	"etcd --max-wals 1 &\nkill $!\netcd --name a":              "on line 1, but not for the member on line 3",
	"(export ETCD_MAX_WALS=1; etcd --name a) &\netcd --name b": "on line 1, but not for the member on line 2",

	"a() { export ETCD_MAX_WALS=1; etcd --name a; }\nb() { etcd --name b; }":         "but not for the member",
	"a() { N=1; etcd --max-wals $N; }\nb() { local N=${N:-3}; etcd --max-wals $N; }": "different values",

	"(export ETCD_MAX_WALS=1; ./test)\netcd": "is assigned only for some commands on line 1",
	"f() { etcd; }\nETCD_MAX_WALS=1 f &\nf":  "is assigned only for some commands on line 2",
	"etcd &\nexport ETCD_MAX_WALS=1":         "is assigned on line 2, after its use on line 1",
	"\netcd --max-wals $N":                   "its value on line 2 has a variable that the file does not define",
	"N=$((1 + 2))\netcd --max-wals $N":       "its value on line 2",
	"N=13\netcd --max-wals ${N#1}":           "its value on line 2",
	"f() { etcd --max-wals ${1:-3}; }\nf 1":  "its value on line 1",
	"A=$B\nx\nB=$A\netcd --max-wals $A":      "line",
}

func TestASettingThatDependsOnWhatRunsHasAProblem(t *testing.T) {
	for file, want := range openScripts {
		c, err := Parse([]byte(file), knownFlags(), around)
		if err != nil {
			t.Errorf("%q: %v", file, err)
		} else if got := c.Members[0].Setting("max-wals").Problem; !strings.Contains(got, want) {
			t.Errorf("%q: got the problem %q, want %q", file, got, want)
		}
	}
}

func TestAVariableWithManyAssignmentsIsOpen(t *testing.T) {
	const overused = "N is assigned in more than 100 places, from line 1 on"
	for file, want := range map[string]string{
		strings.Repeat("N=3\nx $N\n", 100) + "etcd --max-wals $N":              "",
		strings.Repeat("N=3\n", 200) + "etcd --max-wals $N":                    "",
		strings.Repeat("N=$M\nM=$N\nx\n", 101) + "etcd --max-wals 3":           "",
		strings.Repeat("N=3\nx $N\n", 101) + "etcd --max-wals $N":              overused,
		strings.Repeat("N=\nx $N\n", 101) + "N=--max-wals=3\netcd --name a $N": overused,
	} {
		c, err := Parse([]byte(file), knownFlags(), around)
		require.NoError(t, err)
		got := c.Members[0].Setting("max-wals")
		assert.Equal(t, "3", got.Value(), "%.20q: want the value 3 and the problem %q", file, want)
		assert.Equal(t, want, got.Problem, "%.20q: want the value 3 and the problem %q", file, want)
	}
}

func TestAServiceMaySourceAFileOfItsImage(t *testing.T) {
	service := plan.StoreService{Name: "etcd", Command: []string{"sh", "-c", ". /scripts/env.sh; exec etcd --name a"}}
	c, err := FromServices([]plan.StoreService{service}, knownFlags(), around)
	assert.NoError(t, err, "want one file and no error")
	assert.Len(t, c.Absent, 1, "want one file and no error")
}

func TestValuesThatDoubleAreBounded(t *testing.T) {
	checkFiles(t, map[string]string{
		"A=x\n" + strings.Repeat("A=$A$A\n", 100) + "etcd --name $A --max-wals 3":                       "max-wals=3",
		pod("Pod", "env: [{name: A, value: x}"+strings.Repeat(", {name: A, value: $(A)$(A)}", 100)+"]"): "",
	})
}
