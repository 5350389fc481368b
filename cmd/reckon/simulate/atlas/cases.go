package atlas

import "github.com/reckon-bench/reckon/reckon/sim/digraph"

// A Case is a way in which clusters are known to come apart.
type Case struct {
	Name  string
	Nodes int
	Graph string // as digraph.Parse reads it
	First string // what comes half an election timeout before; "": nothing
	From  string // who described it
	Short string // the same for a figure
}

// cases lists them. Names are those of reckon's faults where there is one.
func cases() []Case {
	return []Case{
		{"chained", 3, "L<>b a<>b", "", "Cloudflare, November 2020; OmniPaxos", "Cloudflare 2020"},
		{"isolate", 3, "a<>b", "", "", ""},
		{"one-way", 3, "a>L b>L a<>b", "", "", ""},
		{"one-way-in", 3, "L>a L>b a<>b", "", "", ""},
		{"quorum-loss", 5, "L<>a a<>b a<>c a<>d", "", "OmniPaxos", ""},
		{"constrained", 5, "a<>b a<>c a<>d", "L<>b L<>c L<>d a<>b a<>c a<>d b<>c b<>d c<>d", "OmniPaxos", ""},
		{"no-quorum-leader", 5, "L<>a a<>b a<>c b<>c", "", "Howard and Abraham", ""},
		{"ring", 5, "L<>a L<>b a<>c b<>d c<>d", "", "", ""},
		{"bridge", 5, "L<>a L<>b a<>b b<>c b<>d c<>d", "", "", ""},
	}
}

// known returns the case that has the graph, nil where there is none.
func known(g digraph.Graph) *Case {
	for _, c := range cases() {
		if x, err := digraph.Parse(c.Nodes, c.Graph); err == nil && c.First == "" && x.Canonical(1) == g.Canonical(1) {
			return &c
		}
	}
	return nil
}
