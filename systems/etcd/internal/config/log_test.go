package config

import (
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"golang.org/x/text/encoding/unicode"
)

func entry(message, fields string) string {
	return `{"level":"info","caller":"a/b.go:1","msg":"` + message + `",` + fields + "}\n"
}

func variableEntry(name, value string) string {
	return entry(variableMessage, fmt.Sprintf(`"variable-name":%q,"variable-value":%q`, name, value))
}

func argumentsEntry(arguments string) string {
	list, _ := json.Marshal(strings.Fields("etcd " + arguments))
	return entry(argumentsMessage, `"args":`+string(list))
}

func startEntry(name string, fields ...string) string {
	return entry(startMessage, strings.Join(append(fields, `"etcd-version":"3.6.1","name":"`+name+`"`), ","))
}

const fatalEntry = `{"level":"fatal","caller":"a/b.go:1","msg":"conflicting environment variable"}` + "\n"

// withPrefix puts a prefix before each line. It has the number of the line in place of SS.
func withPrefix(prefix, log string) string {
	var b strings.Builder
	for i, line := range slices.Collect(strings.Lines(log)) {
		b.WriteString(strings.ReplaceAll(prefix, "SS", fmt.Sprintf("%02d", i)) + line)
	}
	return b.String()
}

// describeLog returns the settings of each member other than its name, and then the warnings, or the error.
func describeLog(log string) string {
	if !IsLog([]byte(log), false) {
		return "not a log"
	}
	c, err := ParseLog(strings.NewReader(log), knownFlags())
	if err != nil {
		return "error: " + err.Error()
	}
	var members []string
	for _, m := range c.Members {
		var settings []string
		for _, s := range m.Settings {
			if s.Name != "name" {
				settings = append(settings, s.Name+"="+s.Value()+s.Problem)
			}
		}
		members = append(members, strings.Join(slices.Sorted(slices.Values(settings)), " "))
	}
	return strings.Join(append(members, c.Warnings...), " | ")
}

// checkLog accepts any end where want has three dots.
func checkLog(t *testing.T, name, log, want string) {
	t.Helper()
	prefix, isPrefix := strings.CutSuffix(want, "...")
	if got := describeLog(log); got != want && !(isPrefix && strings.HasPrefix(got, prefix)) {
		t.Errorf("%s:\n got %s\nwant %s", name, got, want)
	}
}

var wholeStart = variableEntry("ETCD_CIPHER_SUITES", "$A") + variableEntry("ETCD_MAX_WALS", "3") +
	argumentsEntry("--name a --peer-auto-tls -raft-read-timeout 5s") + startEntry("a",
	`"snapshot-count":7,"max-wals":3`)

const wholeSettings = "cipher-suites=$A max-wals=3 peer-auto-tls=true raft-read-timeout=5s snapshot-count=7"

func TestALogIsReadHoweverItWasSaved(t *testing.T) {
	for _, prefix := range []string{
		"", "Mar  2 10:00:SS host etcd[41]: ", "2026-03-02T10:00:SS+0000 host etcd[41]: ",
		"[   SS.123456] host etcd[41]: ",
		"etcd-1  | ", "[pod/etcd-0/etcd] 2026-03-02T10:00:SS.1Z ", "2026-03-02T10:00:SS.1Z stderr F ",
	} {
		checkLog(t, prefix, withPrefix(prefix, wholeStart), wholeSettings)
	}
	var docker strings.Builder
	for line := range strings.Lines(wholeStart) {
		fmt.Fprintf(&docker, "{\"log\":%q,\"stream\":\"stderr\"}\n", line)
	}
	checkLog(t, "Docker's file", docker.String(), wholeSettings)
	windows, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().
		String(strings.ReplaceAll(wholeStart, "\n", "\r\n"))
	checkLog(t, "PowerShell", windows, wholeSettings)
	checkLog(t, "after a crash", "\xff\x00\x00\n"+wholeStart+`{"level":"warn","cal`, wholeSettings)
}

func TestOnlyTheLastStartCounts(t *testing.T) {
	early := variableEntry("ETCD_AUTO_TLS", "true")
	for name, earlier := range map[string]string{
		"a whole start":       early + argumentsEntry("--name a --max-txn-ops 9") + startEntry("a", `"pre-vote":false`),
		"a failed start":      early + argumentsEntry("--name a --max-txn-ops 9"),
		"a fatal error":       early + fatalEntry,
		"variables alone":     early + variableEntry("ETCD_CIPHER_SUITES", "B"),
		"a kill":              early + entry("configuring peer listeners", `"a":1`),
		"a file":              entry(fileMessage, `"path":"a"`),
		"a line that was cut": startEntry("a")[:70] + "\n" + early + argumentsEntry("")[:60] + "\n",
		"etcd 3.4": "2026-03-02 10:00:00.000001 I | pkg/flags: " + variableMessage + " ETCD_AUTO_TLS=true\n" +
			"2026-03-02 10:00:00.000002 I | etcdmain: etcd Version: 3.4.9\n",
	} {
		checkLog(t, name, earlier+wholeStart, wholeSettings)
	}
	checkLog(t, "no variables", wholeStart+argumentsEntry("--name a")+startEntry("a"), "")
	checkLog(t, "a failed restart", wholeStart+argumentsEntry("--max-wals 9"),
		wholeSettings+" | left out a later start on line 5, which failed or did not log its settings")
	checkLog(t, "a quoted start", wholeStart+entry("slow", fmt.Sprintf(`"key":%q`, startEntry("b"))), wholeSettings)
}

// withTime gives each entry of a log the time, on 2 March.
func withTime(clock, log string) string {
	return strings.ReplaceAll(log, `"caller"`, `"ts":"2026-03-02T`+clock+`","caller"`)
}

func TestTheLastStartIsThatWithTheLatestTime(t *testing.T) {
	voters := func(ids string) string { return entry("1 "+votersMessage+"("+ids+")", `"a":1`) }
	newer := withTime("10:00:00.5Z", wholeStart+voters("1 2"))
	for _, clock := range []string{"09:00:00.000001Z", "10:30:00.000+0100", "10:30:00+01:00"} {
		older := withTime(clock, argumentsEntry("--name a --max-wals 9")+startEntry("a")+voters("1 2 3"))
		for _, log := range []string{older + newer, newer + older} {
			checkLog(t, clock, log, wholeSettings)
			c, err := ParseLog(strings.NewReader(log), knownFlags())
			assert.NoError(t, err, clock)
			assert.Equal(t, 2, c.Voters, clock)
		}
	}
	checkLog(t, "a failed start", withTime("11:00:00Z", argumentsEntry("--name a"))+newer,
		wholeSettings+" | left out a later start on line 1...")
	joined := withPrefix("h etcd[2]: ", withTime("10:00:00Z",
		argumentsEntry("--name b")+startEntry("b", `"initial-cluster":"b=u"`)))
	packaged := withPrefix("h etcd[1]: ", withTime("09:00:00Z",
		argumentsEntry("")+startEntry("default", `"initial-cluster":"default=u"`)))
	checkLog(t, "a former member", joined+packaged, "initial-cluster=b=u")
	later := withPrefix("h etcd[3]: ", withTime("11:00:00Z", argumentsEntry("--name c --max-wals 3")+startEntry("c")))
	checkLog(t, "a later member", later+joined, "initial-cluster=b=u | max-wals=3")
}

func TestALaterProcessWithoutAStartIsAWarning(t *testing.T) {
	started := withPrefix("Mar 02 10:00:SS h etcd[41]: ", withTime("10:00:00Z", wholeStart))
	slow := func(process, clock string) string {
		return "Mar 02 11:00:00 h " + process + ": " + withTime(clock, entry("slow", `"a":1`))
	}
	const warned = wholeSettings + " | left out a later start on line "
	checkLog(t, "after", started+slow("etcd[99]", "11:00:00Z"), warned+"5...")
	checkLog(t, "rotated", slow("etcd[99]", "11:00:00Z")+started, warned+"1...")
	checkLog(t, "others",
		started+slow("etcd[41]", "11:00:00Z")+slow("etcdctl[99]", "11:00:00Z")+slow("etcd[7]", "09:00:00Z"),
		wholeSettings)
}

func TestEachMemberInALogKeepsItsSettings(t *testing.T) {
	member := func(prefix, name, wals string, fields ...string) []string {
		log := variableEntry("ETCD_MAX_WALS", wals) + argumentsEntry("--name "+name) + startEntry(name, fields...)
		return slices.Collect(strings.Lines(withPrefix(prefix, log)))
	}
	for _, prefixes := range [][]string{
		{"a | ", "b | "}, {"Mar 02 10:00:SS h etcd[1]: ", "Mar 02 10:00:SS h etcd[2]: "},
	} {
		a := member(prefixes[0], "a", "1")
		b := member(prefixes[1], "b", "2")
		checkLog(t, "mixed lines", b[0]+a[0]+a[1]+b[1]+b[2]+a[2], "max-wals=1 | max-wals=2")
	}
	a := member("", "a", "1")
	b := member("", "b", "2")
	checkLog(t, "joined files", strings.Join(slices.Concat(b, a), ""), "max-wals=1 | max-wals=2")
	checkLog(t, "mixed lines without prefixes", a[0]+a[1]+b[0]+b[1]+a[2]+b[2], " |  | it lacks etcd's command line...")

	const cluster = `"initial-cluster":"b=u,c=u"`
	for name, want := range map[string]string{"default": "", "c": " | max-wals=1"} {
		log := slices.Concat(
			member("Mar 02 10:00:SS h etcd[1]: ", name, "1"), member("Mar 02 10:01:SS h etcd[2]: ", "b", "2", cluster))
		checkLog(t, "after "+name, strings.Join(log, ""), "initial-cluster=b=u,c=u max-wals=2"+want)
	}
}

func TestALogSaysWhatItCannotShow(t *testing.T) {
	fields := `"election-timeout":"975ms","heartbeat-interval":"75ms","max-wals":5,"corrupt-check-time-interval":"1m0s"`
	checkLog(t, "a file", entry(fileMessage, `"path":"a"`)+argumentsEntry("--config-file a --max-wals 9")+
		strings.Replace(startEntry("a", fields), "3.6.1", "3.5.9", 1),
		"election-timeout=980 experimental-corrupt-check-time=1m0s heartbeat-interval=75 | etcd read a configuration "+
			"file, so the log shows only these settings: election-timeout, heartbeat-interval, max-wals, "+
			"corrupt-check-time; give any others with --etcd-flag")
	checkLog(t, "etcd 3.4", "2026-03-02 10:00:00.000001 I | pkg/flags: "+variableMessage+" ETCD_MAX_TXN_OPS=7\n"+
		startEntry("a"),
		"max-txn-ops=7 | it lacks etcd's command line, so the log shows only these settings: max-txn-ops...")
	checkLog(t, "a pager", argumentsEntry("--name a")[:60]+">\n"+startEntry("a")[:70]+">\n",
		"error: line 1: the line is cut off...")
	for _, log := range []string{
		fatalEntry, "-- No entries --\n", "Mar 02 10:00:00 h systemd[1]: Started etcd (store).\n",
		"2026-03-02 10:00:00.000002 I | etcdmain: etcd Version: 3.4.9\n",
	} {
		checkLog(t, log, log, `error: it is a log without the line "starting an etcd server"...`)
	}
}

func TestTheConsoleFormatIsReadWithSpacesForTabs(t *testing.T) {
	const log = "2026-03-02T10:00:01.000Z\tinfo\ta/b.go:1\tRunning: \t" +
		`{"args": ["etcd", "--cipher-suites", "a        b"]}` + "\n" +
		"2026-03-02T10:00:02.000Z\tinfo\ta/b.go:1\t" + startMessage + "\t" + `{"name": "default"}` + "\n" +
		"2026-03-02T10:00:03.000Z\tinfo\traft\tv3@v3.6.0/raft.go:1\t1f " + votersMessage + "(1 2)\n"
	for _, tab := range []string{"\t", "        ", "  "} {
		for _, prefix := range []string{"", "Mar 02 10:00:SS host etcd[41]: "} {
			spaced := withPrefix(prefix, strings.ReplaceAll(log, "\t", tab))
			checkLog(t, prefix+tab, spaced, "cipher-suites=a        b")
			if c, _ := ParseLog(strings.NewReader(spaced), knownFlags()); c.Voters != 2 {
				t.Errorf("%q: got %d voters, want 2", prefix+tab, c.Voters)
			}
		}
	}
}

func TestATemporaryEtcdIsSkipped(t *testing.T) {
	voters := func(ids string) string { return entry("1 "+votersMessage+"("+ids+")", `"a":1`) }
	member := wholeStart + voters("1 2 3")
	for _, dir := range []string{"/var/lib/rancher/rke2/server/db/etcd-tmp", "/k3s/server/db/tmp-etcd"} {
		temporary := startEntry("default", `"data-dir":"`+dir+`"`, `"snapshot-count":9`) + voters("1")
		for _, log := range []string{temporary + member, member + temporary} {
			checkLog(t, dir, log, wholeSettings)
			if c, _ := ParseLog(strings.NewReader(log), knownFlags()); c.Voters != 3 {
				t.Errorf("%s: got %d voters, want 3", dir, c.Voters)
			}
		}
		checkLog(t, "alone", temporary, "error: it has only the temporary etcd...")
	}
}

func TestALogThatMayLackTheVariablesGetsAWarning(t *testing.T) {
	const (
		warning  = " | it may lack the ETCD_* variables..."
		defaults = `"election-timeout":"1s","max-wals":5,"feature-gates":""`
		gate     = `"feature-gates":"A=true"`
	)
	for _, tc := range []struct{ arguments, name, fields, want string }{
		{"", "default", defaults, "election-timeout=1000"},
		{"--log-outputs stderr", "default", defaults, "election-timeout=1000 log-outputs=stderr"},
		{
			"--heartbeat-interval 75", "default", `"election-timeout":"975ms"`,
			"election-timeout=980 heartbeat-interval=75",
		},
		{"--experimental-a", "default", gate, "experimental-a=true"},

		{"", "a", defaults, "election-timeout=1000" + warning},
		{"--name a", "a", gate, "feature-gates=A=true" + warning},
		{"--name a", "a", `"max-wals":7`, "max-wals=7" + warning},
		{"--name a", "a", `"election-timeout":"5s"`, "election-timeout=5000" + warning},
		{"--log-outputs stderr,f", "default", defaults, "election-timeout=1000 log-outputs=stderr,f" + warning},
	} {
		checkLog(t, tc.arguments+" "+tc.fields, argumentsEntry(tc.arguments)+startEntry(tc.name, tc.fields), tc.want)
	}
}

func TestALineBeyondTheLimitIsRefused(t *testing.T) {
	line := io.LimitReader(&repeated{text: strings.Repeat("x", 4096)}, maxLineBytes+1)
	_, err := ParseLog(io.MultiReader(strings.NewReader(wholeStart), line), knownFlags())
	if want := "line 5: longer than 64 MiB"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %s", err, want)
	}
}

func TestAConfigurationIsNoLog(t *testing.T) {
	for _, file := range sameConfig {
		checkLog(t, file, file+"\n# "+startEntry("a")+"grep 'starting an etcd server' log", "not a log")
	}
	checkLog(t, "a script", "#!/bin/sh\necho '2026-03-02 10:00:00.000002 I | starting'\netcd", "not a log")
	assert.False(t, IsLog(make([]byte, 100), true), "want a long file to be a log if it is text, and only then")
	assert.True(t, IsLog([]byte("other lines\n"), true), "want a long file to be a log if it is text, and only then")
}

// repeated reads a text without end.
type repeated struct {
	text string
	at   int
}

func (r *repeated) Read(b []byte) (int, error) {
	n := copy(b, r.text[r.at:])
	r.at = (r.at + n) % len(r.text)
	return n, nil
}

func TestALongLogIsNotHeldInMemory(t *testing.T) {
	const size = 32 << 20
	filler := io.LimitReader(&repeated{text: entry("apply request took too long", `"took":"1s"`)}, size)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	c, err := ParseLog(io.MultiReader(filler, strings.NewReader("\n"+wholeStart)), knownFlags())
	runtime.ReadMemStats(&after)
	allocated := after.TotalAlloc - before.TotalAlloc
	assert.NoError(t, err, "want one, with few")
	assert.Len(t, c.Members, 1, "want one, with few")
	assert.LessOrEqual(t, allocated, uint64(size/8), "want one, with few")
}

func FuzzParseLog(f *testing.F) {
	f.Add(wholeStart)
	f.Add(withPrefix("Mar 02 10:00:SS h etcd[1]: ", fatalEntry+entry(fileMessage, `"a":1`)+wholeStart))
	f.Fuzz(func(t *testing.T, log string) {
		if c, err := ParseLog(strings.NewReader(log), knownFlags()); err == nil && len(c.Members) == 0 {
			t.Error("got neither a member nor an error")
		}
	})
}
