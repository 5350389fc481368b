package kube

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestUndecodedValueIsUnknown(t *testing.T) {
	k := &controlPlane{}
	for stored, want := range map[string]check.Verdict{
		`{"kind":"ConfigMap","data":{"value":"written"}}`: check.Valid,
		`{"kind":"ConfigMap","data":{"value":"another"}}`: check.Invalid,
		"k8s:enc:aescbc:v1:key:secret":                    check.Unknown,
	} {
		change, _ := k.ConvertChange(history.Change{Key: "/registry/configmaps/default/object-1", Revision: 2, Member: "n1"}, stored)
		h := &reckon.History{
			Ops: []reckon.Op{{
				Stage: history.Load, Kind: history.Write, Key: "object-1", Value: "written",
				Outcome: history.OK, Revision: 2, Call: 1, Return: 2,
			}},
			Changes: []history.Change{change},
			Events:  []history.Event{history.NewCollected("n1", 1, 2)},
		}
		for _, c := range k.Checks(reckon.Setting{}) {
			got := c.Run(t.Context(), h)
			if c.Name == "durable" && got.Verdict != want {
				t.Errorf("%q: durable is %v, want %v: %s", stored, got.Verdict, want, got.Detail)
			}
			if c.Name == "watch" && strings.Contains(got.Detail, "cannot decode") != (want == check.Unknown) {
				t.Errorf("%q: watch says %q", stored, got.Detail)
			}
		}
	}
}
