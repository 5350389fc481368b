package numbers

import (
	"encoding/json"
	"errors"
	"iter"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func TestWorkloadValue(t *testing.T) {
	type ops = iter.Seq[*history.Op]
	returning := func(v float64) func(ops) float64 { return func(ops) float64 { return v } }
	keyBytes := func(all ops) (n float64) {
		for o := range all {
			n += float64(len(o.Key))
		}
		return n
	}
	firstKeyTwice := func(all ops) (n float64) {
		for range 2 {
			for o := range all {
				n += float64(len(o.Key))
				break
			}
		}
		return n
	}
	h := &history.History{Ops: []history.Op{
		{Stage: history.Load, Key: "of the warm-up"},
		{Stage: history.Load, Key: "a", Due: time.Second, Outcome: history.OK},
		{Stage: history.Load, Key: "bb", Due: 2 * time.Second},
		{Stage: history.Final, Key: "after the load", Due: 3 * time.Second},
	}}
	some := &results.AnswerStats{Sent: 2, Unanswered: 1}
	none := &results.AnswerStats{Sent: 2, Unanswered: 2}
	type measure = results.WorkloadMeasure
	for _, tc := range []struct {
		name    string
		m       measure
		answers *results.AnswerStats
		readErr error
		want    string
	}{
		{"measured operations", measure{Of: keyBytes}, some, nil, `"value":3`},
		{"two short passes", measure{Of: firstKeyTwice}, some, nil, `"value":2`},
		{"zero", measure{Of: returning(0)}, some, nil, `"value":0`},
		{"whole share", measure{Unit: "%", Of: returning(100)}, some, nil, `"unit":"%","value":100`},
		{"unbounded", measure{Of: returning(math.Inf(1))}, some, nil, `"value":null,"unbounded":true`},
		{
			"infinitely good", measure{Higher: true, Of: returning(math.Inf(1))}, some, nil,
			`"value":null,"remark":"its function returned +Inf"`,
		},
		{"NaN", measure{Of: returning(math.NaN())}, some, nil, `"value":null,"remark":"its function returned NaN"`},
		{"negative", measure{Of: returning(-1)}, some, nil, `"value":null,"remark":"its function returned -1"`},
		{
			"share above 100", measure{Unit: "%", Of: returning(101)}, some, nil,
			`"unit":"%","value":null,"remark":"its function returned 101"`,
		},
		{
			"panic", measure{Of: func(ops) float64 { panic("oh") }}, some, nil,
			`"value":null,"remark":"its function panicked: oh"`,
		},
		{"damaged record", measure{Of: keyBytes}, some, errors.New("bad line"), `"value":null,"remark":"bad line"`},
		{"no load", measure{Of: returning(0)}, nil, nil, `"value":null,"remark":"no operation was sent"`},
		{
			"no answer", measure{Of: returning(0)}, none, nil,
			`"value":null,"unbounded":true,"remark":"no operation was answered"`,
		},
		{
			"no answer, higher is better", measure{Higher: true, Of: returning(7)}, none, nil,
			`"value":0,"remark":"no operation was answered"`,
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			info := Info{Warmup: time.Second}
			if tc.readErr != nil {
				info.ReadFullOps = func(func(*history.Op) bool) error { return tc.readErr }
			}
			got, err := json.Marshal(workloadValue(newRecord(h, info), tc.m, tc.answers))
			want := `{"name":"",` + tc.want + "}"
			assert.NoError(t, err)
			assert.Equal(t, want, string(got))
		})
	}
}
