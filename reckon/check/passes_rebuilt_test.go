package check

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPassLostAroundARebuild(t *testing.T) {
	verify := func() history.Pass { return atLast(pass("3", "verify", 1)) }
	for name, c := range map[string]struct {
		rebuiltAt time.Duration // the lost pass lasts from 10 to 20
		last      history.Pass
		want      Verdict
		detail    string
	}{
		"before it":               {25, verify(), Invalid, "verify 1 (2)"},
		"during it":               {15, verify(), Valid, "2 passes passed, 1 "},
		"after it":                {5, verify(), Invalid, "verify 1 (2)"},
		"after it, in an old run": {5, verify(), Unknown, "lost after the cluster was rebuilt"},
		"a tree is damaged":       {15, damaged(verify()), Invalid, "is damaged"},
		"the last verify fails":   {15, lostIn(verify()), Unknown, "the last, after the load, failed"},
	} {
		for _, outcome := range []history.Outcome{history.Unknown, history.Failed} {
			lost := history.Pass{ID: "2", Command: "verify", Number: 1, Outcome: outcome, Call: 10, Return: 20}
			ps := []history.Pass{pass("1", "generate", 1), lost, c.last}
			events := append(worked(ps...), history.Event{Kind: history.Salvaged, At: c.rebuiltAt})
			if !strings.HasSuffix(name, "old run") {
				events[0] = events[0].Reconciling()
			}
			got := Passes(&history.History{Passes: ps, Events: events})
			assert.Equal(t, c.want, got.Verdict, "%s, outcome %v", name, outcome)
			assert.Contains(t, got.Detail, c.detail, "%s, outcome %v", name, outcome)
		}
	}
}
