package foreign

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
)

// judged returns the verdict and its reason, or the error.
func judged(t *testing.T, text string, p Promise) string {
	t.Helper()
	h, err := Read("jepsen-edn", strings.NewReader(text))
	if err != nil {
		return err.Error()
	}
	if err := p.Valid(); err != nil {
		return err.Error()
	}
	v, err := h.Judge(p, time.Minute)
	if err != nil {
		return err.Error()
	}
	if (v.Verdict == check.Invalid) != (len(v.Evidence) > 0) {
		t.Errorf("%s: %v with %d operations as evidence", text, v.Verdict, len(v.Evidence))
	}
	return v.Verdict.String() + ": " + v.Detail
}

// One history, in which a read misses a write that was acknowledged, in every form that people have.
func TestEveryFormOfOneHistoryHasOneVerdict(t *testing.T) {
	const lines = `{:process 0, :type :invoke, :f :write, :value 1}
{:process :nemesis, :type :info, :f :start-partition, :value [:isolated {"n1" #{"n2" \a 1/3}}], :error #<E x {>}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value nil}
`
	const json = `[{"process":0,"type":"invoke","f":"write","value":1},
 {"process":"nemesis","type":"info","f":"start","value":{"n1":["n2"]}},
 {"process":0,"type":"ok","f":"write","value":1}, {"process":1,"type":"invoke","f":"read","value":null},
 {"process":1,"type":"ok","f":"read","value":null}]`
	const pasted = "0\t:invoke\t:write\t1\n:nemesis\t:info\t:start\t#{\"n1\"}\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\tnil\n"
	wide := func(s string) string {
		var b strings.Builder
		for _, c := range "\uFEFF" + s {
			b.WriteByte(byte(c))
			b.WriteByte(byte(c >> 8))
		}
		return b.String()
	}
	for name, text := range map[string]string{
		"a map on each line":                lines,
		"all on one line":                   strings.ReplaceAll(lines, "\n", " "),
		"a map over several lines":          strings.ReplaceAll(lines, ", ", ",\n  "),
		"a vector":                          "[" + lines + "]",
		"a list after a comment":            "; of July\n(" + lines + ")",
		"records":                           strings.ReplaceAll(lines, "{:process", "#jepsen.history.Op{:index 3, :process"),
		"a byte-order mark":                 "\uFEFF" + lines,
		"UTF-16":                            wide(lines),
		"Windows' ends of lines":            strings.ReplaceAll(lines, "\n", "\r\n"),
		"JSON":                              json,
		"objects of JSON, one a line":       strings.ReplaceAll(strings.Trim(json, "[]"), "}, {", "}\n{"),
		"JSON over several lines":           strings.ReplaceAll(json, ",\"", ",\n  \""),
		"JSON with colons before words":     strings.ReplaceAll(json, `"write"`, `":write"`),
		"history.txt":                       pasted,
		"history.txt with CR alone":         strings.ReplaceAll(pasted, "\n", "\r"),
		"history.txt of Windows":            strings.ReplaceAll(pasted, "\n", "\r\n"),
		"a comment that ends with CR alone": strings.ReplaceAll("; of July\n"+lines, "\n", "\r"),
		"pasted with spaces":                "\n" + strings.ReplaceAll(pasted, "\t", "   "),
		"Jepsen's log": "2026-07-01 10:00:00,001{GMT}\tWARN\t[main] jepsen.core: Oh\njava.lang.Error: no\n\tat a.b(c.java:5)" +
			strings.ReplaceAll("\n"+strings.TrimSpace(pasted), "\n", "\n2026-07-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: "),
		"an older log": strings.ReplaceAll("\n"+strings.TrimSpace(pasted), "\n", "\nINFO  jepsen.util - "),
	} {
		if got := judged(t, text, Promise{Model: "register"}); !strings.HasPrefix(got, "invalid: not linearizable") {
			t.Errorf("%s: got %s", name, got)
		}
		honest := strings.ReplaceAll(strings.ReplaceAll(text, ":ok, :f :read, :value nil", ":ok, :f :read, :value 1"), "\t:ok\t:read\tnil", "\t:ok\t:read\t1")
		if honest != text {
			if got := judged(t, honest, Promise{Model: "register"}); got != "valid: 2 operations are linearizable; registers begin empty" {
				t.Errorf("%s, with the right answer: got %s", name, got)
			}
		}
	}
}

func TestModels(t *testing.T) {
	const write1 = `{:process 0, :type :invoke, :f :write, :value 1} {:process 0, :type :ok, :f :write, :value 1}`
	const appended = `{:process 0, :type :invoke, :f :txn, :value [[:append :x 1]]} {:process 0, :type :ok, :f :txn, :value [[:append :x 1]]} `
	const added = `{:process 0, :type :invoke, :f :add, :value 5} {:process 0, :type :ok, :f :add, :value 5}
		{:process 0, :type :invoke, :f :add, :value 6} {:process 0, :type :ok, :f :add, :value 6}
		{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value `
	const moved = `{:type :ok, :f :transfer, :value {:from 0, :to 1, :amount 3}} {:type :ok, :f :read, :value {0 7, 1 3}} {:type :ok, :f :read, :value `
	const stale = `{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value {0 10, 1 0}}
		{:process 0, :type :invoke, :f :transfer, :value {:from 0, :to 1, :amount 3}} {:process 0, :type :ok, :f :transfer, :value {:from 0, :to 1, :amount 3}}
		{:process 2, :type :invoke, :f :read} {:process 2, :type :ok, :f :read, :value {0 10, 1 0}}`
	for _, c := range []struct {
		name, text string
		p          Promise
		want       string
	}{
		{"a failed write was read", write1 + `{:process 1, :type :invoke, :f :write, :value 638} {:process 1, :type :fail, :f :write, :value 638}
			{:process 2, :type :invoke, :f :read} {:process 2, :type :ok, :f :read, :value 638}`, Promise{Model: "register"}, "invalid: 638 was written only by an operation that reported :fail"},
		{"a register held a value before", `{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value 0}` + write1, Promise{Model: "register"}, "invalid: 0 was found, and nobody wrote it; registers begin empty"},
		{"and this is known", `{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value 0}` + write1, Promise{Model: "register", Initial: "0"}, "valid: 2 operations are linearizable; registers begin with 0"},
		{"a read without a value", write1 + `{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read}`, Promise{Model: "register"}, "valid: 1 operation is"},
		{"a cas of what nobody wrote", write1 + `{:process 0, :type :invoke, :f :cas, :value [7 8]} {:process 0, :type :ok, :f :cas, :value [7 8]}`, Promise{Model: "cas-register"}, "invalid: 7 was found"},
		{"all failed", `{:process 0, :type :invoke, :f :cas, :value [4 0]} {:process 0, :type :fail, :f :cas, :value [4 0]}`, Promise{Model: "cas-register"}, "unknown: no operation was acknowledged"},
		{"values that are pairs", `{:process 0, :type :invoke, :f :write, :value ["a" 2]} {:process 0, :type :ok, :f :write, :value ["a" 2]}
			{:process 0, :type :invoke, :f :write, :value [3 4]} {:process 0, :type :ok, :f :write, :value [3 4]}
			{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value ["a" 2]}`, Promise{Model: "register"}, "invalid: not linearizable"},
		{"a clock that went back", `{:process 0, :type :invoke, :f :write, :value 1, :time 9} {:process 0, :type :ok, :f :write, :value 1, :time 3}
			{:process 0, :type :invoke, :f :read, :time 4} {:process 0, :type :ok, :f :read, :value 1, :time 5}`, Promise{Model: "register"}, "valid: 2 operations"},
		{"a clock that ticks slowly", `{:process 0, :type :invoke, :f :write, :value 1, :time 5} {:process 0, :type :ok, :f :write, :value 1, :time 5}
			{:process 1, :type :invoke, :f :read, :time 5} {:process 1, :type :ok, :f :read, :value nil, :time 5}`, Promise{Model: "register"}, "invalid: not linearizable"},
		{"an end only", `{:type :ok, :f :read, :value 1}`, Promise{Model: "register"}, "needs an :invoke"},
		{"transactions without :f, :process and beginnings", `{:type :ok, :value [[:append :x 1] [:r :y [2]]]} {:type :ok, :value [[:append :y 2] [:r :x [1]]]}`, Promise{Model: "list-append"}, "G1c: T1"},
		{"transactions without beginnings", `{:type :ok, :value [[:append :x 1]]} {:type :ok, :value [[:r :x [1]]]}`, Promise{Model: "list-append"},
			"valid: serializable: 2 transactions"},
		{"one of them with a beginning", `{:process 0, :type :invoke, :f :txn, :value [[:append :x 1]]}
			{:process 0, :type :ok, :f :txn, :value [[:append :x 1]]} {:type :ok, :value [[:r :x [1]]]}`, Promise{Model: "list-append"},
			"valid: serializable: 2 transactions"},
		{"all with one", appended + `{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]} {:process 0, :type :ok, :f :txn, :value [[:r :x [1]]]}`,
			Promise{Model: "list-append"}, "valid: strictly serializable: 2 transactions"},
		{"a failed append that was repeated", strings.Replace(appended, ":ok", ":fail", 1) + appended +
			`{:process 0, :type :invoke, :f :txn, :value [[:r :x nil]]} {:process 0, :type :ok, :f :txn, :value [[:r :x [1]]]}`,
			Promise{Model: "list-append"}, "valid: strictly serializable: 3 transactions"},
		{"an append that was repeated after a time-out", strings.Replace(appended, ":ok", ":info", 1) + strings.ReplaceAll(appended, ":process 0", ":process 1"),
			Promise{Model: "list-append"}, "unknown: validity check failed: 1 was appended to :x twice, by T1 and T2"},
		{"a set", added + "#{5 6}}", Promise{Model: "set"}, "valid: 2 elements known, none lost"},
		{"a set that lost", added + "[6]}", Promise{Model: "set"}, "invalid: 1 element lost: 5"},
		{"a set of one key", `{:process 0, :type :invoke, :f :add, :value [9 5]} {:process 0, :type :ok, :f :add, :value [9 5]}
			{:process 0, :type :invoke, :f :read, :value [9 nil]} {:process 0, :type :ok, :f :read, :value [9 [5 7]]}`, Promise{Model: "set"}, "invalid: key 9: 7 was read, and nobody added it"},
		{"a counter", added + "11}", Promise{Model: "counter"}, "valid: 1 read within the bounds"},
		{"a counter that lost", added + "6}", Promise{Model: "counter"}, "invalid: a read returned 6, and the counter was from 11 to 11"},
		{"a counter that had begun", added + "21}", Promise{Model: "counter", Initial: "10"}, "valid: 1 read"},
		{"a bank", moved + "{0 5, 1 5}}", Promise{Model: "bank"}, "valid: 2 reads with the same total, 10, which was not given"},
		{"a bank that lost", moved + "{0 5, 1 4}}", Promise{Model: "bank"}, "invalid: a read has a total of 9, and the first read one of 10"},
		{"a bank of another total", moved + "{0 5, 1 5}}", Promise{Model: "bank", Total: "100"}, "invalid: a read has a total of 10, not 100"},
		{"an overdraft", moved + "{0 -5, 1 15}}", Promise{Model: "bank"}, "invalid: account 0 has -5"},
		{"an overdraft that is allowed", moved + "{0 -5, 1 15}}", Promise{Model: "bank", Overdrafts: true}, "valid"},
		{"a bank, read before the transfer that it lacks", stale, Promise{Model: "bank"}, "that is all that was judged: --linearizable also wants"},
		{"the same, which is to be linearizable", stale, Promise{Model: "bank", Linearizable: true}, "invalid: not linearizable: process 2 read: {0 10, 1 0}"},
		{"a bank that is linearizable", strings.TrimSuffix(stale, "{0 10, 1 0}}") + "{1 3, 0 7}}", Promise{Model: "bank", Linearizable: true}, "valid: 3 operations are linearizable; 2 reads with the same total, 10"},
		{"beginnings that are not known", moved + "{0 7, 1 3}}", Promise{Model: "bank", Linearizable: true}, "expected an :invoke with the same :process"},
		{"a transfer that may have been", strings.Replace(stale, ":type :ok, :f :transfer", ":type :info, :f :transfer", 1), Promise{Model: "bank", Linearizable: true}, "valid: 3 operations"},
		{"one account was read before a transfer, the other after", `{:process 0, :type :invoke, :f :read} {:process 0, :type :ok, :f :read, :value {0 5, 1 5, 2 5}}
			{:process 0, :type :invoke, :f :transfer, :value {:from 0, :to 1, :amount 1}} {:process 0, :type :ok, :f :transfer, :value {:from 0, :to 1, :amount 1}}
			{:process 1, :type :invoke, :f :transfer, :value {:from 0, :to 2, :amount 1}} {:process 0, :type :invoke, :f :read}
			{:process 0, :type :ok, :f :read, :value {0 4, 1 5, 2 6}} {:process 1, :type :ok, :f :transfer, :value {:from 0, :to 2, :amount 1}}`, Promise{Model: "bank", Linearizable: true}, "invalid: not linearizable"},
		{"a transfer of nothing", strings.ReplaceAll(stale, ":amount", ":sum"), Promise{Model: "bank", Linearizable: true}, "expected {:from 0, :to 1, :amount 5}"},
		{"a total of no bank", write1, Promise{Model: "register", Total: "3"}, "--total only applies to --model bank, not to register"},
		{"a total that is no number", write1, Promise{Model: "bank", Total: "x"}, `--total "x": expected a whole number`},
	} {
		if got := judged(t, c.text, c.p); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
