package reckon

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParse(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"leader-change", "leader-change"},
		{" term>3 ", "term > 3"},
		{"revision >= 1000", "revision >= 1000"},
		{"ops>500", "ops > 500"},
		{"metric etcd_server_is_leader == 1", "metric etcd_server_is_leader == 1"},
		{"etcd_disk_defrag_inflight>0.5", "metric etcd_disk_defrag_inflight > 0.5"},
		{`log ~ "compact.*\d+"`, `log ~ "compact.*\d+"`},
		{"log~snapshot", `log ~ "snapshot"`},
		{"uprobe main.(*T).f", "uprobe main.(*T).f"},
	} {
		got, err := ParseTrigger(c.text)
		assert.NoError(t, err, "%q", c.text)
		assert.Equal(t, c.want, got.String(), "%q", c.text)
		again, err := ParseTrigger(got.String())
		assert.NoError(t, err, "%q is read again as %q (%v)", got, again, err)
		assert.Equal(t, got.String(), again.String(), "%q is read again as %q (%v)", got, again, err)
	}
	for _, c := range []struct{ text, want string }{
		{"", "want leader-change"},
		{"leader", "want leader-change"},
		{"terms > 3", "want leader-change"},
		{"term > x", "x: want a number"},
		{"term > NaN", "want a number"},
		{"log ~ \"(\"", "missing closing )"},
		{"log ~", "wants a regular expression"},
		{"uprobe a b", "wants one function"},
	} {
		got, err := ParseTrigger(c.text)
		assert.ErrorContains(t, err, c.want, "c.text %q, got %q", c.text, got)
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"leader-change", "term > 3", `log ~ "a|b"`, "metric a_b < 1e9", "uprobe x"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseTrigger(text)
		if err != nil {
			return
		}
		again, err := ParseTrigger(c.String())
		assert.NoError(t, err, "%q", text)
		assert.Equal(t, c.String(), again.String(), "%q", text)
	})
}

func TestWatch(t *testing.T) {
	begin := func(text string, now ...TriggerMember) *TriggerWatch {
		t.Helper()
		c, err := ParseTrigger(text)
		require.NoError(t, err)
		return NewTriggerWatch(c, now)
	}
	want := func(what, got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("%s: %q, want %q", what, got, want)
		}
	}
	w := begin("leader-change", TriggerMember{"n1", true, 4, 9}, TriggerMember{"n2", false, 5, 9})
	want("the same leader", w.Saw(TriggerMember{"n1", true, 4, 10}), "")
	want("a follower of a newer term", w.Saw(TriggerMember{"n2", false, 6, 10}), "")
	want("one who leads a newer term", w.Saw(TriggerMember{"n2", true, 6, 10}), "n2 leads term 6")
	want("the first of a cluster without a leader", begin("leader-change", TriggerMember{"n1", false, 4, 9}).Saw(TriggerMember{"n1", true, 4, 9}), "n1 leads term 4")
	want("a term", begin("term > 3").Saw(TriggerMember{Name: "n1", Term: 3}), "")
	want("a newer term", begin("term > 3").Saw(TriggerMember{Name: "n1", Term: 4}), "n1 is in term 4")
	want("a revision", begin("revision >= 7").Saw(TriggerMember{Name: "n1", Revision: 7}), "n1 is at revision 7")
	want("an unknown revision", begin("revision < 7").Saw(TriggerMember{Name: "n1"}), "")
	want("operations", begin("ops > 7").Counted(8), "8 operations have ended")
	want("a metric", begin("metric a_b < 0.5").Measured("n3", 0.25), "n3 has a_b 0.25")
	want("a line", begin("log ~ snap(shot)?").Wrote("n3", []byte("a snapshot")), "n3 wrote: a snapshot")
	want("another line", begin("log ~ ^snap").Wrote("n3", []byte("a snapshot")), "")
	want("a line for another condition", begin("ops > 7").Wrote("n3", []byte("x")), "")
}
