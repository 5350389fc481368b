package judge

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
)

// observedRecords has runs of reckon observe on one node of real etcd, without their metrics.
const observedRecords = "testdata/observed/etcd/"

func TestVerdictsOfObservedRuns(t *testing.T) {
	const keysGone = `^INCONCLUSIVE .*keys disappeared`
	for _, tc := range []struct {
		record       string
		serializable bool // the reads after the restore are marked as such, so they may be old
		want         string
	}{
		{"restored-before", false, `^INVALID `},
		{"restored-before", true, keysGone},
		{"lease-revoked", false, keysGone},
		{"restored-midway", false, `^INVALID .* revision `},
		{"compacted", false, `^INCONCLUSIVE .*compacted up to revision \d+`},
		{"hung", false, `^VALID `},
	} {
		dir := copied(t, observedRecords+tc.record)
		if tc.serializable {
			ops, err := os.ReadFile(dir.Path(results.OpsFile))
			if err == nil {
				marked := strings.ReplaceAll(string(ops), `"store":1}`, `"store":1,"serializable":true}`)
				err = os.WriteFile(dir.Path(results.OpsFile), []byte(marked), 0o666)
			}
			require.NoError(t, err)
		}
		s, err := testJudge.Conclude(dir)
		if assert.NoError(t, err, "%+v", tc) {
			assert.Regexp(t, tc.want, s.Answer, "%+v", tc)
		}
		hung := tc.record == "hung"
		if got := s.Findings.Lost; (got != nil) != hung {
			t.Errorf("%s: got the lost writes %+v, want a count: %v", tc.record, got, hung)
		}
		if got := slices.Contains(s.Findings.WarningKinds, results.WarnFaultCmd); got != hung {
			t.Errorf("%s: got a warning about the command: %v, want %v", tc.record, got, hung)
		}
	}
}
