package numbers

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

// c1 asks n1, and is cut off from every node from 10 to 12 s. c2 stays connected, and asks n2.
func TestANodeIsUnobservedWhileAllItsClientsAreCutOff(t *testing.T) {
	ofC2 := sentBy("c2", okRead(5, 6))
	for _, tc := range []struct {
		name, node string
		at         float64
		more       []history.Op
		want       bool
	}{
		{"during the cut", "n1", 11, nil, true},
		{"before the cut", "n1", 9, nil, false},
		{"at the heal", "n1", 12, nil, false},
		{"the other client's node", "n2", 11, nil, false},
		{"a node that nobody asks", "n3", 11, nil, false},
		{"c2 also sends load to it", "n1", 11, ofC2, false},
		{"c2 also probes it", "n1", 11, inStage(history.Probing, ofC2), false},
		{"c2 only reads it after the load", "n1", 11, inStage(history.Final, ofC2), true},
	} {
		r := readingOf(Info{Clients: []string{"c1", "c2"}}, slices.Concat(okRead(1, 2), sentVia("n2", ofC2), tc.more),
			faultEvents(0, 10, 12, cutting("c1-n1 c1-n2 c1-n3"))...)
		expect(t, tc.name, r.askersAreCutOff()(tc.node, instant(tc.at)), tc.want)
	}
}
