package etcdconfig

import (
	"fmt"
	"strings"
	"testing"
)

func checkMembers(t *testing.T, file, want string) {
	t.Helper()
	if got := memberValues(t, file); got != want {
		t.Errorf("%q: got %q, want %q", file, got, want)
	}
}

func TestAFunctionIsReadAtItsCall(t *testing.T) {
	const one, nine, b = "export ETCD_MAX_WALS=1\n", "\nexport ETCD_MAX_WALS=9\n", "etcd --name b\n"
	for _, header := range []string{"f() {", "f(){", "f () {", "f()\n{", "function f {", "function f() {"} {
		f := header + "\n{\netcd --name a &\n} >log\n}\n"
		for _, call := range []string{
			"f", "f &", "f&", "(f) &", "pid=$(f)", "retry 3 f", "if f; then :; fi", "case $1 in go) f;; esac",
		} {
			checkMembers(t, one+f+call+nine+b, "1/ 9/")
			checkMembers(t, f+"echo f\n"+one+call+nine+b, "1/ 9/")
		}
	}
	const f, g = "f() {\netcd --name a &\n}\n", "g() {\n" + b + "}\n"
	for file, want := range map[string]string{
		one + f + "f" + nine + g + "g":                                  "1/ 9/",
		f + g + one + "g" + nine + "f":                                  "9/ 1/",
		f + one + "f" + nine + "f\n" + b:                                "1/ 9/",
		f + "f" + nine + b:                                              "/ 9/",
		f + "tune() {" + nine + "}\nf\ntune\n" + b:                      "/ 9/",
		f + "unused() {" + nine + "}\nf\n" + b:                          "/ /",
		f + g + "main() {\nf" + nine + "g\n}\n" + one + "main":          "1/ 9/",
		f + g + "cmd_up() {\n" + one + "f" + nine + "g\n}\ncmd_$1":      "1/ 9/",
		f + g + one + `"$@"`:                                            "1/ 1/",
		"f() {\netcd --name a\nf\n}\n" + g + one:                        "1/ 1/",
		one + "{\netcd --name a\n} &" + nine + "{\n" + b + "} &":        "1/ 9/",
		"f() {\netcd --max-wals $N\n}\nN=1\nf\nN=9\netcd --max-wals $N": "1/ 9/",
		"t() {\n" + one + "}\nt\netcd --name a" + nine + "t\n" + b:      "1/ 1/",
	} {
		checkMembers(t, file, want)
	}
	checkMembers(t, "tune_prod() {\n"+one+"}\ntune_$ENV\netcd --name a\n"+b, "1/ 1/")
}

func TestCallsThatMultiplyAreBounded(t *testing.T) {
	var file strings.Builder
	file.WriteString("f0() {\netcd --name a --max-wals 1\n}\n")
	for i := range 60 {
		fmt.Fprintf(&file, "f%d() {\nf%d\nf%[2]d\n}\n", i+1, i)
	}
	checkMembers(t, file.String()+"f60\netcd --name b", "1/ /")
}

var (
	stops = []string{
		"kill $!", "sudo kill $!", "/bin/kill -9 $!", "kill -s TERM %1", "pid=$!\nkill -SIGINT \"${pid}\"",
		"sudo pkill etcd", "killall -q etcd", "kill $(pidof etcd)", "kill $(cat /run/etcd.pid)", "kill $(jobs -p)",
		"etcd_stop", "stop_etcd", "halt() {\nkill $!\n}\nhalt", "halt() { kill $!; }\nhalt", "if x; then kill $!; fi",
		"echo $! >/run/pid\nkill $(cat /run/pid)", "pid=$!\ntail -f log &\nkill $pid",
	}
	nonStops = []string{
		"sleep 1", "pkill -HUP haproxy", "pkill haproxy", "pkill etcdctl", "kill $(lsof -ti:22379)", "kill $OLD",
		"kill -0 $! || exit 1", "kill -0 $!", "kill -s HUP $!", "pkill -STOP etcd", "echo kill $!",
		"cleanup() {\nkill $(jobs -p)\n}\ntrap cleanup EXIT", "trap 'kill $!' EXIT",
		"ready || { kill $!; exit 1; }", ";;\nstop)\npkill etcd\n;;\nother)", "else\npkill etcd",
		"tail -f log &\nkill $!", "tail -f log &\npid=$!\nkill $pid", "tail -f log &\necho $! >pid\nkill $(cat pid)",
	}
)

func TestAKillRemovesNoNamedMember(t *testing.T) {
	for _, command := range append(stops, nonStops...) {
		first := "etcd --name a --max-wals 1 &\n" + command
		checkMembers(t, first+"\netcd --name b --max-wals 9 &\n"+command+"\netcd --name c", "1/ 9/ /")
		checkMembers(t, first+"\netcd --name a --snapshot-count 5\netcd --name b", "1/5 /")
	}
}

func TestOnlyAStoppedStartIsASetup(t *testing.T) {
	const first, second = "etcd --data-dir d --snapshot-count 5 &\n", "\nexec etcd --name a --data-dir d --max-wals 1\n"
	for _, command := range stops {
		checkMembers(t, first+command+second, "1/")
		checkMembers(t, "setup() {\n"+first+"}\nsetup\n"+command+second, "1/")
		checkMembers(t, "run() {"+second+"}\n"+first+command+"\nrun", "1/")
		checkMembers(t, "etcd --name setup --data-dir d &\n"+command+second, "1/")
	}
	for _, command := range nonStops {
		checkMembers(t, first+command+second, "/5 1/")
	}
	checkMembers(t, "start() {\n"+first+"}\nrestart() {\npkill etcd"+second+"}", "/5 1/")
}

func TestValuesThatNoMemberGetsAreListed(t *testing.T) {
	for file, want := range map[string]string{
		"etcd --max-wals 1 &\netcd --max-wals 1 &\nexport ETCD_MAX_WALS=3":       "[max-wals]",
		"etcd --max-wals 1 &\nkill $!\netcd --max-wals 2":                        "[max-wals]",
		"if x; then etcd --max-wals 1; else etcd --max-wals 1; fi":               "[]",
		"ETCD_MAX_WALS=1\n{ etcd; } &\nETCD_MAX_WALS=2\n{ etcd; } &":             "[max-wals]",
		"etcd --snapshot-count 1 &\nkill $!\netcd --max-wals 2":                  "[snapshot-count]",
		"etcd --max-wals 1 &\netcd --max-wals 2":                                 "[]",
		"f() {\netcd --max-wals ${N:-7}\n}\nN=1\nf\netcd --max-wals 2":           "[]",
		"ETCD_MAX_WALS=3\nETCD_MAX_WALS=4\netcd --max-wals 1\netcd --max-wals 2": "[max-wals]",
	} {
		if c, err := Parse([]byte(file), knownFlags(), around); err != nil || fmt.Sprint(c.Unused) != want {
			t.Errorf("%q: got %q and %v, want %s", file, c.Unused, err, want)
		}
	}
}

func TestVariablesOfACallDoNotReachAMemberAboveIt(t *testing.T) {
	const f, set = "f() {\netcd --name a\n}\n", "export ETCD_MAX_WALS=9\n"
	for file, want := range map[string]string{
		f + "g() {\n" + set + "etcd --name b\n}\ng &\nf &":      "/ 9/",
		f + "g() {\netcd --name b\n}\nETCD_MAX_WALS=9 g &\nf &": "/ 9/",
		f + "g() {\n" + set + "etcd --name b &\nf\n}\ng":        "9/ 9/",
		f + "g() {\netcd --name b\n}\n" + set + "g &\nf &":      "9/ 9/",
	} {
		checkMembers(t, file, want)
	}
}

func TestAnUnsetIsListedAndChangesNoValue(t *testing.T) {
	const set, unset = "export ETCD_MAX_WALS=9\n", "unset ETCD_MAX_WALS\n"
	const a, b = "etcd --name a &\n", "etcd --name b &\n"
	for file, want := range map[string]string{
		set + unset + a: "[max-wals]",
		"f() {\n" + a + "}\n" + set + unset + "f\n" + b:   "[max-wals]",
		set + "if x; then " + unset + "fi\n" + a + b:      "[max-wals]",
		set + "[ -n \"$X\" ] && " + unset + unset + a + b: "[max-wals]",
		set + a + b + unset:                               "[]",
		unset + set + a + b:                               "[]",
		set + "unset ETCD_NAME MAX_WALS\n" + a + b:        "[]",
	} {
		known := knownFlags()
		known.String("name", "", "")
		c, err := Parse([]byte(file), known, around)
		if err != nil || c.Value("max-wals") != "9" || fmt.Sprint(c.Unset) != want {
			t.Errorf("%q: got %v, %q and %v; want 9 and %s", file, c.Settings, c.Unset, err, want)
		}
	}
}
