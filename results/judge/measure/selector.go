package measure

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// A Selector restricts a measure to a slice of the load, as in p99{region=tokyo,kind=write}. Its zero value selects the
// whole load.
type Selector struct {
	Label results.SliceLabel // "" if only Kind selects
	Name  string             // as foldName spells it, or anyName
	Kind  string             // "read", "write", anyName, or "" for both
}

// anyName selects the worst slice.
const anyName = "*"

const kindLabel = "kind"

// SliceLabels returns the labels by which a selector or a figure divides the load, besides the kind.
func SliceLabels() []string {
	return []string{string(results.ByRegion), string(results.ByClient), string(results.ByNode)}
}

// foldName returns the spelling by which names are compared: "data-centre-1" for "Data Centre 1".
func foldName(name string) string {
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`-,{}=<>"'`, r) }
	return strings.Join(strings.FieldsFunc(strings.ToLower(norm.NFC.String(name)), isSeparator), "-")
}

// SelectorOf returns the selector of a slice.
func SelectorOf(s results.Slice) Selector { return Selector{s.Label, foldName(s.Name), s.Kind} }

// parseSelector reads the text between the braces.
func parseSelector(text string) (s Selector, err error) {
	for term := range strings.SplitSeq(text, ",") {
		label, name, _ := strings.Cut(term, "=")
		label = strings.TrimSpace(label)
		name = foldName(name)
		switch {
		case name == "":
			return s, errors.New("want LABEL=NAME in the braces, as in p99{region=tokyo,kind=write}")
		case label == kindLabel && s.Kind != "":
			return s, errors.New("kind is given twice")
		case label == kindLabel:
			kinds := []string{"read", "write", anyName}
			if s.Kind = strings.TrimSuffix(name, "s"); !slices.Contains(kinds, s.Kind) {
				return s, flags.Suggest(kindLabel, name, kinds)
			}
		case label != faultLabel && !slices.Contains(SliceLabels(), label):
			return s, flags.Suggest("label", label, append(SliceLabels(), kindLabel, faultLabel))
		case s.Label == results.ByFault || (s.Label != "" && label == faultLabel):
			return s, errFaultSelector
		case s.Label != "":
			return s, errors.New("a selector takes only one region, client or node; * selects the worst")
		case label == string(results.ByNode) && (name == results.LeaderRole || name == results.FollowerRole):
			s.Label = results.ByRole
			s.Name = name
		default:
			s.Label = results.SliceLabel(label)
			s.Name = name
		}
	}
	return s, nil
}

// label returns the label as users write it.
func (s Selector) label() string {
	if s.Label == results.ByRole {
		return string(results.ByNode)
	}
	return string(s.Label)
}

// String returns the selector with its braces, or "" for the whole load.
func (s Selector) String() string {
	var terms []string
	if s.Label != "" {
		terms = append(terms, s.label()+"="+s.Name)
	}
	if s.Kind != "" {
		terms = append(terms, kindLabel+"="+s.Kind)
	}
	if terms == nil {
		return ""
	}
	return "{" + strings.Join(terms, ",") + "}"
}

// IsWorst reports whether the selector stands for the worst of several slices.
func (s Selector) IsWorst() bool { return s.Name == anyName || s.Kind == anyName }

// Matches reports whether the selector selects the slice, or is one of those of which it selects the worst.
func (s Selector) Matches(slice *results.Slice) bool {
	sameKind := s.Kind == slice.Kind || (s.Kind == anyName && slice.Kind != "")
	return s.Label == slice.Label && sameKind && (s.Name == anyName || s.Name == foldName(slice.Name))
}

var selectorForm = regexp.MustCompile(`^([^{}]*)\{([^{}]*)\}([^{}]*)$`)

// findSliced is Find for a name with braces, which may stand before or after the phase.
func findSliced(name string) (Measure, error) {
	parts := selectorForm.FindStringSubmatch(name)
	if parts == nil {
		return Measure{}, fmt.Errorf("measure %q: want one pair of braces, as in p99{region=tokyo}", name)
	}
	m, err := Find(parts[1] + " " + parts[3])
	if err != nil {
		return m, err
	}
	s, err := parseSelector(parts[2])
	if err != nil {
		return m, fmt.Errorf("measure %q: %w", name, err)
	}
	return m.Select(s)
}

// JoinSelectors repairs a list of measures that was split at every comma, also at those within braces.
func JoinSelectors(split []string) (names []string) {
	open := false
	for _, part := range split {
		if open {
			names[len(names)-1] += "," + part
		} else {
			names = append(names, part)
		}
		if i := strings.LastIndexAny(part, "{}"); i >= 0 {
			open = part[i] == '{'
		}
	}
	return names
}

// SliceNames has the names that a selector may give to each label.
type SliceNames map[string][]string

func (n SliceNames) add(s Selector, names ...string) {
	for _, name := range names {
		if name = foldName(name); name != "" && !slices.Contains(n[s.label()], name) {
			n[s.label()] = append(n[s.label()], name)
		}
	}
}

// AddPlanned adds the names of the slices that a run with the setting can have.
func (n SliceNames) AddPlanned(s reckon.Setting) {
	for _, c := range s.Clients {
		n.add(Selector{Label: results.ByRegion}, s.Regions[c])
	}
	n.add(Selector{Label: results.ByClient}, s.Clients...)
	n.add(Selector{Label: results.ByNode}, append(slices.Clone(s.Nodes), results.UnknownNode)...)
	if !s.Leaderless {
		n.add(Selector{Label: results.ByRole}, results.LeaderRole, results.FollowerRole)
	}
}

// AddRecorded adds the names of a run's slices.
func (n SliceNames) AddRecorded(all []results.Slice) {
	for _, s := range all {
		if s.Kind == "" {
			n.add(Selector{Label: s.Label}, s.Name)
		}
	}
}

// Check returns an error for the first measure that selects a name which is not among the names.
func (n SliceNames) Check(measures ...Measure) error {
	for _, m := range measures {
		s := m.selector
		isUnknownNode := s.Label == results.ByNode && s.Name == results.UnknownNode // few runs record it
		switch known := slices.SortedFunc(slices.Values(n[s.label()]), link.CompareHosts); {
		case s.Label == "", s.Label == results.ByFault: // a control has no fault
		case len(known) == 0 && s.Label == results.ByRegion:
			return fmt.Errorf("%s: no client is in a region; the topology wan has regions", m.Called())
		case len(known) == 0:
			return fmt.Errorf("%s: no operation was sent", m.Called())
		case s.Name != anyName && !slices.Contains(known, s.Name) && !isUnknownNode:
			what := s.label()
			if s.Label == results.ByRegion {
				what = "client region" // a region of nodes alone has no operations
			}
			return fmt.Errorf("%s: %w", m.Called(), flags.Suggest(what, s.Name, known))
		}
	}
	return nil
}

// CheckThresholds returns an error if a threshold selects a name that a run with the setting cannot have.
func CheckThresholds(all []Threshold, s reckon.Setting) error {
	for _, t := range all {
		if t.Measure.selector.Label == "" {
			continue
		}
		names := SliceNames{}
		names.AddPlanned(s)
		if err := names.Check(t.Measure); err != nil {
			return fmt.Errorf("threshold %w", err)
		}
	}
	return nil
}
