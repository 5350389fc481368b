package judge

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// TestEveryKindOfRecord judges a run that has operations of all kinds, watch streams, leases, locks,
// compactions and defragmentations: it violates no validity check, every check is decided, and the order
// that explains all answers is confirmed by the second program.
func TestEveryKindOfRecord(t *testing.T) {
	dir, err := results.Open("testdata/kinds/etcd")
	require.NoError(t, err)
	p, _, err := dir.Plan()
	require.NoError(t, err)
	h, notes, err := dir.History()
	require.NoError(t, err)
	require.Empty(t, notes)
	for _, d := range validity.Violated(p, h) {
		t.Error(d)
	}
	for _, c := range p.Checks() {
		if r := c.Run(t.Context(), h); r.Verdict != check.Valid {
			t.Errorf("%s: %v", c.Name, r)
		}
	}
	_, certificate := check.Certify(h)
	err = certificate.Verify(h)
	assert.NoError(t, err, "a certificate of %d operations", len(certificate))
	assert.NotEmpty(t, certificate, "a certificate of %d operations", len(certificate))
	if err := certificate[1:].Verify(h); err == nil {
		t.Error("a certificate without its first operation was confirmed")
	}
}

// TestStaleReads: a read that has an old answer violates the order of revisions, unless clients read what the
// member has that they ask: then the run is judged in memory and as a stream without holding reads to time.
func TestStaleReads(t *testing.T) {
	from, err := results.Open("testdata/kinds/etcd")
	require.NoError(t, err)
	for reads, want := range map[string]check.Verdict{"linearizable": check.Invalid, "serializable": check.Valid} {
		dir := copied(t, from.Path())
		plan, err := os.ReadFile(dir.Path(results.PlanName))
		require.NoError(t, err)
		asked := regexp.MustCompile(`("reads": \[\s*)"linearizable"`).ReplaceAll(plan, []byte(`$1"`+reads+`"`))
		require.NoError(t, dir.WriteFile(results.PlanName, asked))
		h, _, err := dir.History()
		require.NoError(t, err)
		late := map[bool]int{} // by whether it is a range
		var lines []byte
		for i := range h.Ops {
			o := &h.Ops[i]
			isRange := o.Txn != nil && o.Txn.IsRange()
			ofNow := o.Txn == nil || isRange && o.Txn.Then[0].At == 0
			answered := o.Stage == history.Load && o.Kind == history.Read && o.Outcome == history.OK
			if answered && ofNow && !o.Serializable && late[isRange] == 0 {
				o.Call = o.Call + 4*time.Second
				o.Return = o.Return + 4*time.Second // when the store was further
				late[isRange]++
			}
			lines = append(o.AppendJSON(lines), '\n')
		}
		require.NotZero(t, late[false], "no reads to make late")
		require.NotZero(t, late[true], "no reads to make late")
		require.NoError(t, dir.WriteFile(results.OpsFile, lines))
		p, _, err := dir.Plan()
		require.NoError(t, err)
		for _, c := range p.Checks() {
			if r := c.Run(t.Context(), h); c.Name == "revisions" && r.Verdict != want {
				t.Errorf("%s reads, in memory: %v", reads, r)
			}
		}
		asMade := p.LocalReads(h)
		if r, certificate := check.Certify(asMade); r.Verdict != want {
			t.Errorf("%s reads, certified: %v", reads, r)
		} else if err := certificate.Verify(asMade); want == check.Valid && err != nil {
			t.Errorf("%s reads: the certificate does not hold: %v", reads, err)
		}
		_, streamed, err := stream(dir, partSize)
		require.NoError(t, err)
		for _, r := range streamed {
			if r.Name == "revisions" && r.Verdict != want {
				t.Errorf("%s reads, as a stream: %v", reads, r)
			}
		}
	}
}
