package workloads

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// scriptOf returns the workload with that script, in a load of five seconds on three members.
func scriptOf(t *testing.T, text string) (reckon.Workload, reckon.Setting) {
	t.Helper()
	regs := reckon.Workloads.All()
	reg := regs[slices.IndexFunc(regs, func(w reckon.Word[reckon.Workload]) bool { return w.Name == "script" })]
	fs := pflag.NewFlagSet("script", pflag.ContinueOnError)
	w := reg.New(fs)
	require.NoError(t, fs.Set("script", text))
	return w, reckon.Setting{Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1", "c2"}, Revisions: reckon.GlobalRevisions, Duration: 5 * time.Second}
}

func TestScript(t *testing.T) {
	w, s := scriptOf(t, "put a 2 times; delete a # gone\nwait 1s\nvia n2: get b* at 3, put c; via n3: watch a* from -1")
	require.NoError(t, w.(reckon.Validator).Validate(s))
	var got []string
	reads := 0
	for op := range w.Ops(s, 0, nil) {
		if op.Due > 2*time.Second {
			break
		}
		if op.Kind == history.Read && op.Key == "a" {
			reads++
			continue
		}
		got = append(got, strings.TrimSpace(fmt.Sprintf("%v %s %s %s", op.Due, op.What(), op.Value, op.Via)))
	}
	want := []string{"0s write a a1", "100ms write a a2", "200ms delete a", "1.3s txn get b* at revision 3, put c=c4  n2"}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if reads != 20 {
		t.Errorf("%d reads in two seconds show whether the store serves, want 20", reads)
	}
	for range w.Ops(s, 1, nil) {
		t.Fatal("the second client does something")
	}
	streams := w.(reckon.WatchStarter).Watches(s, 0)
	if want := []reckon.Watch{{Key: "a", Prefix: true, From: -1, First: 2, Open: 1400 * time.Millisecond}}; len(streams) != 1 || streams[0] != want[0] {
		t.Errorf("streams %+v, want %+v", streams, want)
	}
}

// A script may be copied from a bug report, which has the commands of etcdctl.
func TestScriptOfABugReport(t *testing.T) {
	w, s := scriptOf(t, "put foo bar; del foo\n$ etcdctl put foo \"baz\"\n./bin/etcdctl get foo --prefix\netcdctl get --rev=3 foo\netcdctl del --prefix foo\netcdctl watch foo --prefix")
	require.NoError(t, w.(reckon.Validator).Validate(s))
	var got []string
	for op := range w.Ops(s, 0, nil) {
		if op.Due%scriptStep != 0 {
			continue // a read in between
		}
		if got = append(got, strings.TrimSpace(op.What()+" "+op.Value)); len(got) == 6 {
			break
		}
	}
	want := []string{"write foo bar", "delete foo", "write foo baz", "range foo*", "range foo at revision 3", "txn delete foo*"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	streams := w.(reckon.WatchStarter).Watches(s, 0)
	if assert.Len(t, streams, 1) {
		assert.True(t, streams[0].Prefix)
	}
}

func TestScriptsThatAreRefused(t *testing.T) {
	for _, tc := range []struct{ text, want string }{
		{"", "it puts, gets or deletes no single key"},
		{"get a*", "it puts, gets or deletes no single key"},
		{"push a", `"push a": want put KEY`},
		{"put a*", "only one key can be put"},
		{"put a many times", "want a number of times"},
		{"put a 20000 times", "more than 10000 operations"},
		{"watch a 6000 times; put a 6000 times", "more than 10000 operations"},
		{"get a at zero", "want a revision"},
		{"put a; wait long", "want a time"},
		{"put a; watch a from here", "want how many revisions"},
		{"via n7: put a", "there is no such member; there are n1, n2, n3"},
		{"put a; wait 10s", "want --duration 11s or longer"},
	} {
		w, s := scriptOf(t, tc.text)
		err := w.(reckon.Validator).Validate(s)
		assert.ErrorContains(t, err, tc.want, "%q", tc.text)
	}
}

func TestScriptLeavesTheKeysOfAPIAlone(t *testing.T) {
	for _, tc := range []struct {
		step            string
		hasAPI, refused bool
	}{
		{"put reckon-api/a", true, true}, {"delete reckon-api/a*", true, true}, {"get a, delete *", true, true},
		{"delete r*", true, true}, {"delete r", true, false}, {"delete api/*", true, false}, {"get *", true, false},
		{"delete *", false, false},
	} {
		w, s := scriptOf(t, "put a; "+tc.step)
		s.HasAPI = tc.hasAPI
		if err := w.(reckon.Validator).Validate(s); (err != nil) != tc.refused {
			t.Errorf("%q, with api %t: got the error %v, want a refusal: %t", tc.step, tc.hasAPI, err, tc.refused)
		}
	}
}

func TestScriptRefusesANodeThatItsClientCannotUse(t *testing.T) {
	for _, tc := range []struct {
		text, pinnedNode string
		recorded         bool
		want             string
	}{
		{text: "put a; via n3: watch a", pinnedNode: "n2", want: "via n3: with this --balance, the client uses only n2"},
		{text: "via n1: put a", pinnedNode: "n2", want: "only n2"},
		{text: "via n2: put a", want: "only n1"}, // the nearest
		{text: "via n1: put a", want: "<nil>"},
		{text: "via n2: put a; put b; via n2: watch a", pinnedNode: "n2", want: "<nil>"},
		{text: "put a; via n3: watch a", pinnedNode: "n2", recorded: true, want: "<nil>"},
	} {
		w, s := scriptOf(t, tc.text)
		s.Pinned = true
		s.PinnedNode = tc.pinnedNode
		s.Recorded = tc.recorded
		s.Nearest = map[string]string{"c1": "n1", "c2": "n2"}
		if got := fmt.Sprint(w.(reckon.Validator).Validate(s)); !strings.Contains(got, tc.want) {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}

func FuzzScript(f *testing.F) {
	f.Add("put a 5 times; delete a; wait 2s; via n1: get a* at 3, put b; watch a from -1")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := (&script{text: text}).parse()
		if err != nil {
			return
		}
		for i, op := range s.ops {
			require.False(t, i > 0 && op.Due < s.ops[i-1].Due,
				"operation %d of %q is due at %v, the script ends at %v", i, text, op.Due, s.end)
			require.Less(t, op.Due, s.end,
				"operation %d of %q is due at %v, the script ends at %v", i, text, op.Due, s.end)
		}
	})
}
