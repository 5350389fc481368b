package foreign

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
)

// The verdicts on public histories are those that porcupine's own tests want. Both are read from
// the module, which is a dependency anyway.
func TestKnownVerdicts(t *testing.T) {
	out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/anishathalye/porcupine").Output()
	require.NoError(t, err, "find porcupine's tests")
	dir := strings.TrimSpace(string(out))
	tests, err := os.ReadFile(filepath.Join(dir, "porcupine_test.go"))
	require.NoError(t, err)
	judged := 0
	for _, m := range regexp.MustCompile(`checkJepsen\(t, (\d+), (true|false)\)`).FindAllStringSubmatch(string(tests), -1) {
		number := strings.Repeat("0", 3-len(m[1])) + m[1]
		want(t, filepath.Join(dir, "test_data/jepsen/etcd_"+number+".log"), "cas-register", m[2] == "true")
		judged++
	}
	for _, name := range []string{"c01-bad", "c01-ok", "c10-bad", "c10-ok"} {
		want(t, filepath.Join(dir, "test_data/kv", name+".txt"), "key-value", strings.HasSuffix(name, "ok"))
	}
	if judged < 100 {
		t.Errorf("%d histories were judged, want all 102", judged)
	}
}

func want(t *testing.T, path, model string, valid bool) {
	t.Helper()
	f, err := os.Open(path)
	require.NoError(t, err)
	defer f.Close()
	h, err := Read("porcupine", f)
	require.NoError(t, err, path)
	v, err := h.Judge(Promise{Model: model}, time.Minute)
	expected := check.Valid
	if !valid {
		expected = check.Invalid
	}
	assert.NoError(t, err, "%s: %s", path, v.Detail)
	assert.Equal(t, expected, v.Verdict, "%s: %s", path, v.Detail)
	if !valid {
		assert.NotEmpty(t, v.Evidence, path)
		assert.LessOrEqual(t, len(v.Evidence), len(h), path)
	}
}

func TestJepsenEDN(t *testing.T) {
	for _, c := range []struct{ name, text, model, want string }{
		{"a register", `{:process 0, :type :invoke, :f :write, :value 1, :time 5}
{:process 0, :type :ok, :f :write, :value 1, :time 6}
{:process :nemesis, :type :info, :f :start, :value nil}
{:process 1, :type :invoke, :f :read, :value nil, :time 7}
{:process 1, :type :ok, :f :read, :value 1, :time 8}`, "register", "valid"},
		{"keys of jepsen.independent", `{:process 0, :type :invoke, :f :cas, :value [7 [1 2]]}
{:process 0, :type :fail, :f :cas, :value [7 [1 2]]}
{:process 1, :type :invoke, :f :read, :value [7 nil]}
{:process 1, :type :ok, :f :read, :value [7 3]}`, "cas-register", "invalid"},
		{"list-append", `{:process 0, :type :invoke, :f :txn, :value [[:append 5 1] [:r 6 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:append 5 1] [:r 6 [2]]]}
{:process 1, :type :invoke, :f :txn, :value [[:append 6 2] [:r 5 nil]]}
{:process 1, :type :ok, :f :txn, :value [[:append 6 2] [:r 5 [1]]]}`, "list-append", "invalid"},
		{"list-append: an acknowledged element is missing afterwards", `{:process 0, :type :invoke, :f :txn, :value [[:append 5 1]]}
{:process 0, :type :ok, :f :txn, :value [[:append 5 1]]}
{:process 1, :type :invoke, :f :txn, :value [[:r 5 nil]]}
{:process 1, :type :ok, :f :txn, :value [[:r 5 []]]}`, "list-append", "invalid"},
		{"list-append: an element is missing while it is appended", `{:process 1, :type :invoke, :f :txn, :value [[:r 5 nil]]}
{:process 0, :type :invoke, :f :txn, :value [[:append 5 1]]}
{:process 0, :type :ok, :f :txn, :value [[:append 5 1]]}
{:process 1, :type :ok, :f :txn, :value [[:r 5 []]]}`, "list-append", "valid"},
		{"a list with comments, as Knossos has them: its data/cas-register/bad/rethink-fail-minimal", `({:type :invoke, :f :write, :value 0, :process 0}
 {:type :ok, :f :write, :value 0, :process 0}
 ; now 4 is written
 {:type :invoke, :f :read, :value nil, :process 1}
 {:type :invoke, :f :write, :value 4, :process 2}
 {:type :ok, :f :read, :value 3, :process 1}
 {:type :ok, :f :write, :value 4, :process 2}
)`, "cas-register", "invalid"},
		{"the beginning of Knossos' data/cas-register/good/memstress3-0", `[{:process 7, :type :invoke, :f :cas, :value [2 3]}
 {:process 7, :type :fail, :f :cas, :value [2 3]}
 {:process 8, :type :invoke, :f :write, :value 2}
 {:process 8, :type :ok, :f :write, :value 2}
 {:process 1, :type :invoke, :f :read, :value nil}
 {:process 9, :type :invoke, :f :cas, :value [2 1]}
 {:process 1, :type :ok, :f :read, :value 2}
 {:process 9, :type :ok, :f :cas, :value [2 1]}
 {:process 3, :type :invoke, :f :read, :value nil}
 {:process 3, :type :ok, :f :read, :value 1}]`, "cas-register", "valid"},
		{"a cas that succeeded on another value", `[{:process 8, :type :invoke, :f :write, :value 2}
 {:process 8, :type :ok, :f :write, :value 2}
 {:process 9, :type :invoke, :f :cas, :value [3 1]}
 {:process 9, :type :ok, :f :cas, :value [3 1]}]`, "cas-register", "invalid"},
		{"another kind of file", `{"op": 1}`, "register", "line 1: expected a map such as"},
		{"a line that was cut short", `{:process 0, :type :inv`, "register", "line 1: the text ends in the middle"},
		{"what the model does not have", `{:process 0, :type :invoke, :f :append, :key "0", :value "x"}`, "register", "model register cannot judge that"},
		{"nothing", "", "register", "it contains no operations"},
		{"an end without a beginning", `{:process 0, :type :ok, :f :read, :value 1}`, "register", "line 1: process 0 ends an operation"},
	} {
		h, err := Read("jepsen-edn", strings.NewReader(c.text))
		var v Verdict
		if err == nil {
			v, err = h.Judge(Promise{Model: c.model}, time.Minute)
		}
		got := v.Verdict.String()
		if err != nil {
			got = err.Error()
		}
		assert.Contains(t, got, c.want, c.name)
		assert.False(t, err == nil && got != c.want, "%s: got %s, want %s", c.name, got, c.want)
	}
}

// FuzzRead: no file makes the readers or a model fail otherwise than by an error.
func FuzzRead(f *testing.F) {
	f.Add(`{:process 0, :type :invoke, :f :write, :value [1 [2 "3"]], :time 5}`)
	f.Add("INFO  jepsen.util - 0	:invoke	:cas	[4 1]\nINFO  jepsen.util - 0	:fail	:cas	[4 1]")
	f.Add(`{:process 0, :type :invoke, :f :write, :value 1, :time 9} {:process 0, :type :ok, :f :write, :value 1, :time 3}
		{:process 0, :type :invoke, :f :read, :time 2} {:process 0, :type :ok, :f :read, :time 8}`)
	f.Add(`[{"process":0,"type":"invoke","f":"add","value":1}, {"process":0,"type":"ok","f":"add","value":1}]`)
	f.Add(`{:type :ok, :f :read, :value {0 5, 1 nil}} {:type :ok, :value [[:append :x 1] [:r :y [2]]]}`)
	f.Add("0 :invoke :read\n0 :ok :read #{1 2}")
	f.Fuzz(func(t *testing.T, text string) {
		for _, format := range []string{"jepsen-edn", "porcupine"} {
			h, err := Read(format, strings.NewReader(text))
			if err != nil {
				continue
			}
			for _, m := range models {
				if v, err := h.Judge(Promise{Model: m.name}, 10*time.Millisecond); err == nil && v.Detail == "" {
					t.Errorf("%s: %s: %v without a reason", format, m.name, v.Verdict)
				}
			}
		}
	})
}

// A long search for one key does not hide what needs none in another.
func TestWhatNeedsNoSearchComesFirst(t *testing.T) {
	h := History{
		{Process: 0, Do: "write", Key: "a", Value: "1", Call: 1, End: 2}, {Process: 0, Do: "write", Key: "a", Value: "2", Call: 3, End: 4},
		{Process: 0, Do: "read", Key: "a", Value: "1", Call: 5, End: 6}, {Process: 0, Do: "read", Key: "b", Value: "3", Call: 7, End: 8},
	}
	for model, want := range map[string]string{"register": "key b: 3 was found", "key-value": "key b: 3 was found"} {
		v, err := h.Judge(Promise{Model: model}, time.Minute)
		assert.NoError(t, err, model)
		assert.Equal(t, check.Invalid, v.Verdict, model)
		assert.Contains(t, v.Detail, want, model)
	}
}
