package simulate

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
)

// A store that does not guarantee linearizable answers is not called invalid for giving others.
func TestOutcomeByGuarantees(t *testing.T) {
	p := planned{planOf(t, "gossip simple uniform majority", plan.Flags{"duration": {"15s"}, "seed": {"1"}})}
	c, play, err := p.begin()
	require.NoError(t, err)
	defer c.Close()
	require.NoError(t, play())
	controls := 0
	for _, r := range p.checks(c) {
		if r.Verdict == check.Invalid {
			controls++
		}
	}
	var out bytes.Buffer
	d := &debugger{subject: p, cluster: c, out: output{&out, new(bool)}}
	err = d.outcome(nil)
	assert.NoError(t, err, "%d controls violated", controls)
	assert.NotZero(t, controls, "%d controls violated", controls)
	assert.Contains(t, out.String(), "no guarantee is violated", "%d controls violated", controls)
}

func TestInspectWhatCannotBeSimulated(t *testing.T) {
	p := planOf(t, "etcd@v3.5.9 simple uniform leader", plan.Flags{"seed": {"1"}})
	for _, point := range []string{"", "5s", "invalid"} {
		err := inspect(planned{p}, point, new(bytes.Buffer))
		assert.ErrorContains(t, err, "can be simulated", "%q", point)
	}
}

const usual = "{seed: 1, lasts: 2s, load: {rate: 50, writes: 0.5, keys: 3}, cluster: {members: 3, election-timeout: 300ms"

func TestPlayFile(t *testing.T) {
	for _, c := range []struct{ text, says, err string }{
		{text: usual + "}, timeline: [{at: 1s, do: n3 disk slow 2}]}", says: "f: holds (\n"},
		{text: usual + "}, timeline: [{at: 1s, do: n4 disk detach}]}", says: "f: holds (\n  not done: n4 disk detach: no host \"n4\"; members are n1, n2, n3, clients c1\n"},
		{text: usual + "}, timeline: [{at: 1s, do: n1 disk rot journal 3}]}", says: "f: holds (\n  not done: n1 disk rot journal 3: n1: no file journal; there are wal/0000000000000000.wal\n"},
		{text: usual + "}, timeline: [{at: 1h, want: n1 leads}]}", says: "f: holds (\n  not done: at 1h0m0s: want n1 leads: the run had ended\n"},
		{text: usual + ", system: gossip, options: {durability: interval}}}", err: "cannot be simulated: --durability interval"},
	} {
		s, err := scenario.Read(strings.NewReader(c.text))
		require.NoError(t, err)
		var out bytes.Buffer
		met, err := playFile(&out, "f", s)
		first, more, _ := strings.Cut(out.String(), "\n")
		said, _, _ := strings.Cut(first, "(")
		if out.Len() > 0 {
			said += "(\n" + more
		}
		assert.Equal(t, c.err == "", met, c.text)
		assert.Equal(t, c.says, said, c.text)
		if assert.Equal(t, c.err == "", err == nil, c.text) {
			assert.False(t, err != nil && !strings.Contains(err.Error(), c.err),
				"%s:\n%q, want %q; %t, %v", c.text, said, c.says, met, err)
		}
	}
}
