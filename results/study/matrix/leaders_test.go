package matrix

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const wanHead = "system: etcd\ntopology: wan\nworkload: uniform\nfault: none\n"

func planText(t *testing.T, text string) (*File, []*Cell, error) {
	t.Helper()
	f, err := Parse("m.yaml", []byte(text))
	if err != nil {
		return nil, nil, err
	}
	cells, err := f.Cells()
	require.NoError(t, err)
	return f, cells, f.Plan(cells)
}

func firstLeaders(cells []*Cell) string {
	var all []string
	for _, c := range cells {
		all = append(all, c.FirstLeader)
	}
	return strings.Join(all, ",")
}

func TestRepeatsTakeTheLeadersInTurn(t *testing.T) {
	const farFirst = `flags: {wan-regions: "b,a,a", failure-timeout: 300ms, link-latency: `
	for text, want := range map[string]string{
		"flags: {rate: [1, 2]}\nrepeats: 4":                  "n1,n2,n3,n1,n1,n2,n3,n1",
		"flags: {rate: [1, 2]}\nrepeats: 2\nseed: 3":         "n3,n1,n3,n1",
		"flags: {number-nodes: [3, 5]}\nrepeats: 2\nseed: 3": "n3,n1,n3,n1",
		"flags: {number-nodes: [3, 5]}\nseed: 4\nblocks: no": "n1,n4",
		"repeats: 3\nseed: 0":                                "n3,n1,n2",
		"flags: {leader: [n1, n2]}":                          ",",
		"include: [{system: gossip}]":                        "n1,",
		farFirst + "[10ms, 160ms]}\nrepeats: 3":              "n2,n3,n2,n2,n3,n2",
	} {
		_, cells, err := planText(t, wanHead+text)
		got := firstLeaders(cells)
		assert.NoError(t, err, text)
		assert.Equal(t, want, got, text)
		for _, c := range cells {
			if has := slices.Contains(c.Arguments(), "--prefer-leader="+c.FirstLeader); has != (c.FirstLeader != "") {
				t.Errorf("%s: got the arguments %v for the leader %q", text, c.Arguments(), c.FirstLeader)
			}
		}
	}
}

func TestABegunMatrixKeepsItsLeaders(t *testing.T) {
	for _, tc := range []struct {
		name      string
		basis     *Basis
		simulated bool
		stored    string // the leader of the first cell
		want      string
	}{
		{"without a basis", nil, false, "", "n1,n2"},
		{"simulated", &Basis{}, true, "", "n1,n2"},
		{"with a run that a revision kept", &Basis{}, false, "n3", "n3,n2"},
	} {
		f := mustParse(t, wanHead+"repeats: 2")
		f.Simulated = tc.simulated
		stored, err := f.Cells()
		require.NoError(t, err)
		stored[0].FirstLeader = tc.stored
		cells, err := f.Restore(tc.basis, stored, len(stored))
		require.NoError(t, err)
		require.NoError(t, f.Plan(cells))
		if got := firstLeaders(cells); got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

func TestOnlySlowLinksOrNoFollowerLeaveACellOut(t *testing.T) {
	const (
		sweep   = "flags: {link-latency: [10ms, 600ms]}\n"
		leader  = `["" "links too slow for a leader"]`
		clients = `["" "links too slow for reckon's clients"]`
		refused = "no leader could remain leader"
	)
	for text, want := range map[string]string{
		sweep: leader,
		"flags: {number-nodes: [1, 3], balance: follower}":                        `["no follower" ""]`,
		"flags: {number-nodes: 1, balance: follower}":                             "a single node has no follower",
		sweep + "thresholds: [{where: {link-latency: 10ms}, limits: [p99 < 1s]}]": leader,
		`flags: {wan-regions: "b,a,a", failure-timeout: 30ms, leader: [n2, n1]}`:  leader,
		"flags: {link-latency: [10ms, 600ms], failure-timeout: 5s}":               clients,
		"flags: {link-latency: [10ms, 200ms], op-timeout: 300ms}":                 clients,
		sweep + "thresholds: [p99 < 1s]":                                          refused,
		sweep + "expect: {invalid: [{link-latency: 600ms}]}":                      refused,
		"flags: {link-latency: [500ms, 600ms]}":                                   refused,
		sweep + "include: [{flags: {link-latency: 1ms, duration: 1ms}}]":          "must be at least 1s",
		"flags: {prefer-leader: n1}":                                              "the matrix sets prefer-leader",
	} {
		f, cells, err := planText(t, wanHead+text)
		var reasons []string
		for _, c := range cells {
			reasons = append(reasons, c.NotRun)
		}
		got := fmt.Sprintf("%q", reasons)
		if err != nil {
			got = err.Error()
		} else if notes := strings.Join(f.Notes(), "\n"); !strings.Contains(notes, "not run: ") {
			t.Errorf("%s: got the notes %q, want one on the cell", text, notes)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestOnlyNewMatricesWithoutAGateHaveBlocksByDefault(t *testing.T) {
	for text, want := range map[string]string{
		"": "1.1", "flags: {leader: n2}": "1.1",
		"seed: 7\nflags: {number-nodes: [5, 3], wan-matrix: public-cloud}": "7.1:n1,n2,n3",
		"blocks: false": "", "pair: fault": "", "thresholds: [p99 < 1s]": "", "expect: {invalid: {fault: none}}": "",
		"thresholds: [p99 < 1s]\nblocks: true": "1.1",
	} {
		f, cells, err := planText(t, wanHead+text)
		require.NoError(t, err)
		hasNote := strings.Contains(fmt.Sprint(f.Notes()), "nodes that they share")
		if cells[0].Block != want || hasNote != strings.Contains(want, ":") {
			t.Errorf("%q: got the block %q and the notes %q, want %q", text, cells[0].Block, f.Notes(), want)
		}
		for _, had := range []bool{false, true} {
			f.Continue(&Basis{Blocks: had})
			again, err := f.Cells()
			require.NoError(t, err)
			require.NoError(t, f.Plan(again))
			c := again[0]
			assert.Equal(t, had, c.Block != "", "%q, begun with blocks: want that, and the same seed and name", text)
			assert.Equal(t, cells[0].Seed, c.Seed, "%q, begun with blocks: want that, and the same seed and name", text)
			assert.Equal(t, cells[0].Name, c.Name, "%q, begun with blocks: want that, and the same seed and name", text)
		}
	}
}
