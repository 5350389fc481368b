package config

import (
	"strings"
	"testing"
)

// checkReadsThree expects each file to give max-wals the value 3, and nothing else.
func checkReadsThree(t *testing.T, files ...string) {
	t.Helper()
	for _, file := range files {
		checkFiles(t, map[string]string{file: "max-wals=3"})
	}
}

// checkParts expects the description of each file to contain a text.
func checkParts(t *testing.T, wants map[string]string) {
	t.Helper()
	for file, want := range wants {
		if got := describe(file); !strings.Contains(got, want) {
			t.Errorf("%q:\n got %s\nwant it to contain %s", file, got, want)
		}
	}
}

func TestASourcedFileMayLieBesideTheScript(t *testing.T) {
	const start = "\netcd --max-wals $WALS"
	checkReadsThree(t,
		`. "$(dirname "$0")/lib.sh"`+start,
		". `dirname $0`/lib.sh"+start,
		`source "${0%/*}/lib/load.sh"`+start,
		`D="$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" &>/dev/null && pwd -P)"; . "$D/lib.sh"`+start,
		`S=$(readlink -f "$0"); D=$(dirname "$S"); . "${D}"/lib.sh`+start,
	)
	checkParts(t, map[string]string{
		`. "$(dirname "$0")/gone.sh"` + start:             "error: line 1: ./gone.sh does not exist",
		`. "$(dirname "$(dirname "$X")")/lib.sh"` + start: "is computed",
		`. "$(cat where)/lib.sh"` + start:                 `error: line 1: the path "$(cat where)/lib.sh" is computed`,
		`. $CONF/lib.sh` + start:                          "error: line 1: the path $CONF/lib.sh is computed",
		`D=$(dirname $0); x && D=/etc; . $D/lib.sh`:       "is computed",
		`x && . "$(dirname $0)/lib.sh"` + start:           "under a condition on line 1 of ./lib.sh",
	})
}

func TestAValueOfAnEnvironmentFileMayHaveAnyCharacter(t *testing.T) {
	for _, password := range []string{"a(b", "(a", "a)", "it's", `a"b`, "a`b", "a${b", "a|", "a&&", "<a>"} {
		checkReadsThree(t, "PASSWORD="+password+"\n\n# it's tuned\nETCD_MAX_WALS=3\nOTHER="+password)
	}
	checkReadsThree(t, "EnvironmentFile=password.env", "docker run --env-file password.env etcd")
	checkParts(t, map[string]string{
		"PASSWORD=a(b\netcd --max-wals 3":  "error: line 1: not valid in a shell script",
		"ARGS=--name (a) --max-wals 3":     "error: line 1: not valid in a shell script",
		"PASSWORD='a(b\nETCD_MAX_WALS=3\n": "error: line 1: not valid in a shell script",
	})
}

func TestTheValueOfAReplacedFlagMayBeComputed(t *testing.T) {
	checkParts(t, map[string]string{
		"S=$(state)\netcd --initial-cluster-state $S --max-wals 3": "max-wals=3",
		"etcd --discovery $(cat url) --max-wals 3":                 "max-wals=3",
		"etcd --peer-auto-tls $(cat flags)":                        "etcd gets arguments that are computed",
	})
}

func writes(command, content string) string { return command + " <<END\n" + content + "\nEND\n" }

func TestAScriptMayWriteTheFilesThatItNames(t *testing.T) {
	const three, one = "ETCD_MAX_WALS=3", "ETCD_MAX_WALS=1"
	unit := writes("cat >/u/store.service", "[Service]\nEnvironmentFile=/e/etcd.env\nExecStart=/bin/etcd --name a")
	optional := strings.Replace(unit, "=/e", "=-/e", 1)
	env := writes("cat >/e/etcd.env", three)
	checkReadsThree(t,
		env+unit, unit+env, env+optional, env+strings.Replace(optional, "etcd.env", "*.env", 1),
		unit+"cat <<END | sudo tee /e/etcd.env >/dev/null\n"+three+"\nEND",
		unit+writes("D=/e\nsudo tee $D/etcd.env", three),
		unit+writes("cat >/tmp/new", three)+"sudo mv /tmp/new /e/etcd.env",
		unit+writes("cat >/tmp/etcd.env", three)+"sudo cp /tmp/etcd.env /e/",
		unit+"echo ETCD_NAME=a >/e/etcd.env\necho "+three+" >>/e/etcd.env",
		unit+writes(`sudo sh -c "cat > /e/etcd.env"`, three), unit+writes("cat >$ROOT/e/etcd.env", three),
		unit+env+`printf 'ETCD_NAME=%s\n' a >>/e/etcd.env`, unit+env+"touch /e/etcd.env",
		unit+env+"sed -i s/HOST/$(hostname)/ /e/etcd.env",
		unit+"if x; then\n"+env+"else\n"+env+"fi",
		optional+"if x; then\n"+env+"else\n"+env+"fi", "touch lib.sh\n. lib.sh\netcd --max-wals $WALS",
		"case $1 in install)\n"+env+optional+";; esac",
		env+"docker run --env-file /e/etcd.env etcd --name a",
		env+"set -a\n. /e/etcd.env\netcd --name a",
	)
	checkParts(t, map[string]string{
		unit: "error: line 3: /e/etcd.env does not exist",
		unit + writes("cat >/other/etcd.env", three):                     "error: line 3: /e/etcd.env does not exist",
		unit + writes("envsubst >/e/etcd.env", three):                    "error: line 3: /e/etcd.env does not exist",
		unit + `printf 'ETCD_MAX_WALS=%s\n' 3 >/e/etcd.env`:              "or is computed",
		unit + `printf '%s\n' "$ALL" >/e/etcd.env`:                       "error: line 6: want lines such as",
		"x || echo A=b >three.env\ndocker run --env-file three.env etcd": "is not the same in each version",
		unit + env + "generate >>/e/etcd.env":                            "error: line 3: /e/etcd.env does not exist",
		unit + env + "x && echo " + one + " >>/e/etcd.env":               "is not the same in each version",
		unit + env + writes("x || cat >/e/etcd.env", "A=b"):              "is not the same in each version",
		optional + "if x; then\n" + env + "fi":                           "is not the same in each version",
		unit + env + "sed -i s/" + three + "/a/ /e/etcd.env":             "ETCD_MAX_WALS is edited on line 9",
		unit + "echo ETCD_MAX_WALS=$N >/e/etcd.env":                      "max-wals=its value on line 6 has a variable",
		env + ". /e/etcd.env\netcd --name a":                             "max-wals=",
		"x && echo N=1 >/e/n\n. /e/n\netcd --max-wals ${N:-3}":           "under a condition",
	})
}

func TestOnlyASureWriteHidesAnExistingFile(t *testing.T) {
	const docker, source = "docker run --env-file conf.d/b.env etcd\n", "set -a\n. ./conf.d/b.env\netcd\n"
	const replace = "echo ETCD_NAME=a >conf.d/b.env\n"
	unit := writes("cat >etcd.service", "[Service]\nEnvironmentFile=conf.d/b.env\nExecStart=etcd")
	checkFiles(t, map[string]string{
		replace + docker: "", replace + source: "", replace + unit: "", unit + replace: "",
	})
	const differs = "max-wals=ETCD_MAX_WALS on line 1 of conf.d/b.env is not the same in each version"
	for _, write := range []string{
		"f() { " + replace + "}\n", "x || " + replace, "echo ETCD_NAME=a >$HOME/app/b.env\n",
	} {
		checkParts(t, map[string]string{
			write + docker: differs, write + unit: differs,
			write + source: "on line 1 of ./conf.d/b.env, a file that the script may replace",
		})
	}
	checkParts(t, map[string]string{
		docker + replace: differs,
		"if x; then " + replace + "else " + docker + "fi":         differs,
		"f() { echo ETCD_MAX_WALS=1 >>conf.d/b.env; }\n" + docker: "is not the same in each version",
		"docker run --env-file gone etcd\necho A=b >gone":         "error: line 1: gone does not exist",
	})
	for _, file := range []string{"conf.d/b.env", "new.env"} { // with the same text, and missing
		write := "f() { echo ETCD_MAX_WALS=3 >" + file + "; }\nf\n"
		checkReadsThree(t, write+"docker run --env-file "+file+" etcd", write+"set -a\n. "+file+"\netcd")
	}
}

func TestAQuadletHasItsVariablesInItsContainer(t *testing.T) {
	const container = "[Container]\nImage=example/etcd\n"
	checkReadsThree(t, container+"EnvironmentFile=three.env",
		"[Unit]\nDescription=a\n"+container+"Environment=ETCD_MAX_WALS=3\nExec=etcd\n[Service]\nRestart=always")
}

func TestAVariableInTheArgumentsNeedsNoExport(t *testing.T) {
	const set = "ETCD_DATA_DIR=/d\nETCD_CIPHER_SUITES=a\n"
	checkReadsThree(t,
		set+"etcd --name $ETCD_CIPHER_SUITES --max-wals 3",
		set+"A=(--name \"${ETCD_CIPHER_SUITES}\")\netcd \"${A[@]}\" --max-wals 3",
	)
	checkParts(t, map[string]string{set + "echo $ETCD_CIPHER_SUITES\netcd --name a": "on line 2 is not exported"})
}

func TestAUnitIsReadWhateverItsDescription(t *testing.T) {
	for _, description := range []string{"store", "etcd - our store", "etcd server"} {
		unit := func(lines string) string {
			return writes("cat >/u/a.service", "[Unit]\nDescription="+description+"\n[Service]\n"+lines)
		}
		checkReadsThree(t,
			unit("EnvironmentFile=three.env\nExecStart=/bin/etcd"),
			unit("Environment=ETCD_MAX_WALS=3\nExecStart=/opt/start.sh"),
			unit("EnvironmentFile=/gone\nExecStart=/bin/backup --max-wals=1")+"etcd --max-wals 3",
		)
	}
	checkReadsThree(t, writes("cat >/u/etcd.service.d/a.conf", "[Service]\nEnvironmentFile=three.env"))
}

func TestAVariableMustReachEtcd(t *testing.T) {
	const set = "ETCD_MAX_WALS=3\n"
	checkReadsThree(t,
		set, set+"export ETCD_NAME ETCD_MAX_WALS\netcd", "export ETCD_MAX_WALS\n"+set+"etcd", "declare -rx "+set+"etcd",
		"set -a\n. conf.d/b.env\nset +a\netcd", "set -eau\n"+set+"etcd", "set -e -o allexport\n"+set+"etcd",
		"#!/bin/sh -ea\n"+set+"etcd", "load() { "+set+"}\nset -a\nload\netcd",
		set+"eval export $NAMES\netcd", set+"etcd --max-wals $ETCD_MAX_WALS",
		set+"env ETCD_MAX_WALS=$ETCD_MAX_WALS etcd",
		set+"etcd --data-dir d &\nkill $!\netcd --name a --max-wals $ETCD_MAX_WALS",
		set+"env $(set | grep ^ETCD_) etcd --name a",
		set+"systemd-run --setenv=ETCD_MAX_WALS=$ETCD_MAX_WALS etcd --name a",
		"ETCD_VER=3\nETCD_MAX_WALS=1\netcd --max-wals 3", "ETCD_PEER_AUTO_TLS=$X\ndocker run etcd --max-wals 3",
		pod("Pod", "env: [{name: ETCD_MAX_WALS, value: '1'}], command: [sh, -c, 'ETCD_MAX_WALS=3; etcd']"),
	)
	const unexported = "max-wals=ETCD_MAX_WALS on line 1 is not exported"
	checkParts(t, map[string]string{
		set + "etcd":                                  unexported,
		set + "set -a\netcd":                          unexported,
		set + "export ETCD_NAME=a\nsh -c etcd":        unexported,
		set + "docker run -e ETCD_MAX_WALS etcd":      unexported,
		"set -a; set +a; " + set + "etcd":             unexported,
		"set -euo pipefail; readonly " + set + "etcd": unexported,
		": \"${ETCD_MAX_WALS:=3}\"\nexec etcd \"$@\"": unexported,
		". conf.d/b.env\nexec etcd":                   "on line 1 of conf.d/b.env is not exported",
	})
}

func TestAUnitIsReadAsSystemdDoes(t *testing.T) {
	const start = "[Service]\nExecStart=etcd\n"
	checkReadsThree(t,
		start+"EnvironmentFile=-conf.d/*.env", "EnvironmentFile=quoted.env\nExecStart=etcd $OPTS",
		"EnvironmentFile=export.env\nExecStart=etcd --max-wals 3",
		"EnvironmentFile=name.env\nExecStart=etcd --max-wals 3",
		"docker run --env-file export.env etcd",
		start+"Environment=ETCD_MAX_WALS=3\n[Install]\nEnvironment=ETCD_MAX_WALS=3",
		"ExecStart=etcd --name a|b;c&(d)<e>`f$( --max-wals 3", "ExecStart=etcd --max-wals 3 # don't use --max-wals 1",
		`ExecStart=etcd --name "a #b" --max-wals 3`, `ExecStart=sh -c "N=3; etcd --max-wals \$N"`,
		"Description=our\u00a0store\nExecStart=etcd --max-wals 3",
	)
	const misplaced = "[Unit]\nEnvironment=OPTS=--max-wals=3\n[Service]\nExecStart=etcd $OPTS"
	checkParts(t, map[string]string{
		misplaced:                            "max-wals=systemd ignores",
		start + "EnvironmentFile=export.env": "max-wals=systemd ignores line 3 of export.env",
		start + "[Install]\nEnvironment=ETCD_MAX_WALS=3": "max-wals=systemd ignores Environment on line 4",
		"[Unit]\nEnvironmentFile=three.env\n" + start:    "max-wals=systemd ignores EnvironmentFile on line 2",
		start + "EnvironmentFile=gone/*.env":             "error: line 3: gone/*.env does not exist",
	})
}
