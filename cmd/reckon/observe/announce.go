package observe

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/observe"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// announce prints what is observed, and what its members are called in the record.
func (c *observeCall) announce(p *plan.Plan, dir *results.Dir, session *observe.Session) {
	out := history.PrintableWriter(os.Stderr)
	fmt.Fprintf(out, "seed %d  %s  %s\n", p.Options.Seed, p.Args, dir)
	for _, m := range session.Members() {
		switch {
		case m.Down != nil:
			fmt.Fprintf(out, "%s is %s, and does not answer: %v\n", m.Name, strings.TrimSpace(m.Called+" at "+m.Endpoint), m.Down)
		case m.Front:
			fmt.Fprintf(out, "%s is what answers at %s, etcd %s\n", m.Name, m.Endpoint, m.Version)
		default:
			fmt.Fprintf(out, "%s is %s, etcd %s\n", m.Name, strings.TrimSpace(m.Called+" at "+m.Endpoint), m.Version)
		}
	}
	for _, note := range session.Notes() {
		fmt.Fprintf(out, "note: %s\n", note)
	}
}

func describeCluster(prefix string, members []observe.Member) *results.Observed {
	o := &results.Observed{Prefix: prefix}
	for _, m := range members {
		o.Members = append(o.Members, results.ObservedMember{
			Name: m.Name, Endpoint: m.Endpoint, Member: m.Called, ID: fmt.Sprintf("%x", m.ID), Version: m.Version,
		})
	}
	return o
}

// versions returns "etcd 3.6.1", or "etcd 3.5.21, 3.6.1" in the middle of an upgrade.
func versions(members []observe.Member) string {
	var all []string
	for _, m := range members {
		if m.Down == nil && !slices.Contains(all, m.Version) {
			all = append(all, m.Version)
		}
	}
	slices.Sort(all)
	return "etcd " + strings.Join(all, ", ")
}
