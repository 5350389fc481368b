package report

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A Row has the runs of one configuration. If a random target was the leader in only some of them, it has those that
// hit the same role.
type Row struct {
	*index.Group
	Configuration int    // its index in Table.Configurations
	Label         string // tells it from the other rows of its section
	Hit           Role   // empty unless a single fault had a random target
	Section       Section
}

// A Role is what a fault with a random target hit.
type Role string

const (
	leader      Role = "leader"
	follower    Role = "follower"
	unknownRole Role = "not known" // as in an inconclusive run
)

// A Section is the heading of the rows of one topology. It is zero if the table has no sections.
type Section struct {
	Topology string
	Flags    string // those that vary only with the topology
}

func (s Section) String() string { return strings.TrimSpace(s.Topology + " " + s.Flags) }

// roleHit returns the role that the run's fault hit. One role does not describe several targets.
func roleHit(c *index.Cell) Role {
	switch {
	case !IsDrawn(c) || c.Outcome.HitLeader == nil || c.Outcome.Injections-c.Outcome.LaterCuts > 1:
		return unknownRole
	case *c.Outcome.HitLeader:
		return leader
	}
	return follower
}

// splitByRole returns the rows of a configuration.
func splitByRole(g *index.Group) (rows []Row) {
	runs := map[Role][]*index.Cell{}
	for _, c := range g.Cells {
		runs[roleHit(c)] = append(runs[roleHit(c)], c)
	}
	if len(runs[unknownRole]) == len(g.Cells) {
		return []Row{{Group: g}}
	}
	for _, role := range []Role{leader, follower, unknownRole} {
		if len(runs[role]) > 0 {
			rows = append(rows, Row{Group: &index.Group{Name: g.Name, Flags: g.Flags, Cells: runs[role]}, Hit: role})
		}
	}
	return rows
}

// hitText returns a text such as "leader (1 run)", or "" if the row has no role.
func (r Row) hitText() string {
	if r.Hit == "" {
		return ""
	}
	return string(r.Hit) + " (" + human.CountOf(len(r.Cells), "run") + ")"
}

// addRows adds the rows of all configurations. It groups them by topology if that and something else vary, unless the
// file names them all.
func (t *Table) addRows() {
	var topologies []string
	for i, g := range t.Configurations {
		for _, row := range splitByRole(g) {
			row.Configuration = i
			t.Rows = append(t.Rows, row)
		}
		if name := g.Cells[0].Args.Topology; !slices.Contains(topologies, name) {
			topologies = append(topologies, name)
		}
	}
	isUnnamed := func(r Row) bool { return r.Cells[0].Label == "" }
	if len(topologies) == 1 || len(topologies) == len(t.Configurations) || !slices.ContainsFunc(t.Rows, isUnnamed) {
		return
	}
	for i, row := range t.Rows {
		t.Rows[i].Section.Topology = row.Cells[0].Args.Topology
	}
	slices.SortStableFunc(t.Rows, func(a, b Row) int {
		return slices.Index(topologies, a.Section.Topology) - slices.Index(topologies, b.Section.Topology)
	})
}

// A Span is the rows of one section, from First up to End.
type Span struct {
	Section
	First, End int
}

// Sections divides the table's first rows by their sections.
func (t *Table) Sections(rows int) (all []Span) {
	for i, row := range t.Rows[:min(rows, len(t.Rows))] {
		if i == 0 || row.Section != t.Rows[i-1].Section {
			all = append(all, Span{Section: row.Section, First: i})
		}
		all[len(all)-1].End = i + 1
	}
	return all
}

// Rows returns the indexes of the span's rows.
func (s Span) Rows() (all []int) {
	for i := s.First; i < s.End; i++ {
		all = append(all, i)
	}
	return all
}

// isConstantInSections reports whether all rows of each section have the same entry.
func (t *Table) isConstantInSections(c Column) bool {
	varies := func(s Span) bool { return !Column{Entries: c.Entries[s.First:s.End]}.isConstant() }
	return !slices.ContainsFunc(t.Sections(len(t.Rows)), varies)
}

// addToSections adds a flag to the heading of each section that sets it.
func (t *Table) addToSections(flag Column) {
	for i, e := range flag.Entries {
		if e.Text != "" {
			s := &t.Rows[i].Section
			s.Flags = strings.TrimSpace(s.Flags + " " + flag.Heading + "=" + e.Text)
		}
	}
}
