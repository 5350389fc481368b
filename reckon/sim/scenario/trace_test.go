package scenario_test

import (
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/scenario"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A drawing is well-formed, has a lane for each host, and shows the messages and the failure; a page
// has the scenario, whatever characters that has.
func TestDrawing(t *testing.T) {
	o := etcdmodel.Etcd(3, 200*time.Millisecond, true)
	w, err := world.New(world.Config{
		Seed: 1, Nodes: []string{"n1", "n2", "n3"}, Clients: []string{"c1"}, Timing: disk.NVMe, OpTimeout: time.Second, ElectionTimeout: o.ElectionTimeout,
		System: func(c *invariant.Checker) node.System { o.Checker = c; return etcdmodel.System(o) },
	})
	require.NoError(t, err)
	defer w.Close()
	got := scenario.TraceOf(w)
	for _, n := range w.Nodes {
		n.Start(0)
	}
	w.Until(5*time.Second, func() bool { return w.Serves() && w.Leader() != nil })
	w.Fail("liveness", "it ends <here>")
	page, _, err := got.Page([]byte("about: a <b> scenario"), "scenario.yaml")
	require.NoError(t, err)
	for _, want := range []string{"Violated: liveness", "it ends &lt;here&gt;", "a &lt;b&gt; scenario", "vote for me (term 2)", ">n3</text>"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	for d := xml.NewDecoder(strings.NewReader(string(got.Draw(10, 0, w.Loop.Now())))); ; {
		if _, err := d.Token(); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatalf("the drawing is no XML: %v", err)
		}
	}
}
