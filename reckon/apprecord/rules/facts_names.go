package rules

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// wildcard stands for an ID in a pattern. It matches one segment, the text between two slashes, unless that is empty.
const wildcard = "*"

const (
	maxNames = 1000 // of one group
	// Siblings are a family if so many short-lived ones came one after the other, or if there are so many of any kind.
	minShortLived, minFamily = 3, 16

	bySurvey = 1 // the bit of usedName.users
)

// names finds the IDs in the names that an application uses. It never looks at how a segment is spelt.
type names struct {
	groups    map[groupKey]*nameGroup
	processes map[string]int // the number of each instance's present process
	started   int            // processes
	leasedAt  time.Duration  // when the newest lease was first seen
}

// Only names of the same use and depth are compared. A use is a kind of holding, or "to " and an operation.
type groupKey struct {
	use   string
	depth int
}

type nameGroup struct {
	all      []*usedName // in the order of their first use
	byName   map[string]*usedName
	patterns []*usedName // those of all that have a wildcard
}

// A usedName is a name or a pattern, and who used it when.
type usedName struct {
	segments    []string
	directory   []string // the first segments, which a variant must match
	users       uint64   // a bit for the survey, and one for each process
	service     string
	from, until time.Duration
	lasts       bool // it is a holding, or was requested again after a time
}

// agree reports whether two names or patterns match, as far as the shorter one goes.
func agree(a, b []string) bool {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] && (a[i] == "" || b[i] == "" || (a[i] != wildcard && b[i] != wildcard)) {
			return false
		}
	}
	return true
}

// matches reports whether two names or patterns can be the same name.
func matches(a, b string) bool {
	mayMatch := strings.Count(a, "/") == strings.Count(b, "/") && strings.Contains(a+b, wildcard)
	return a == b || (mayMatch && agree(strings.Split(a, "/"), strings.Split(b, "/")))
}

// resembles reports whether the first name or pattern matches the second, or is a directory that has it.
func resembles(a, b string) bool {
	directory, isDirectory := strings.CutSuffix(a, "/")
	isDeeper := isDirectory && strings.Count(b, "/") >= strings.Count(a, "/")
	return matches(a, b) || (isDeeper && agree(strings.Split(directory, "/"), strings.Split(b, "/")))
}

// unite returns the narrowest pattern of both names, and in how many segments they differ. That is math.MaxInt if they
// have nothing in common.
func unite(a, b *usedName) (pattern string, distance int) {
	segments := slices.Clone(a.segments)
	common := 0
	for i, s := range b.segments {
		switch {
		case (s == "") != (segments[i] == ""):
			return "", math.MaxInt
		case !agree(segments[i:i+1], b.segments[i:i+1]):
			segments[i] = wildcard
			distance = distance + 1
		case s == wildcard:
			segments[i] = wildcard
		case s != "":
			common++
		}
	}
	if common == 0 && distance > 1 {
		return "", math.MaxInt
	}
	return strings.Join(segments, "/"), distance
}

func (n *names) group(use, name string) *nameGroup {
	key := groupKey{use, strings.Count(name, "/")}
	if n.groups[key] == nil {
		n.groups[key] = &nameGroup{byName: map[string]*usedName{}}
	}
	return n.groups[key]
}

// add returns the entry of the name. Its top directory is no ID, nor is any directory above an ID that is known.
func (g *nameGroup) add(name string) *usedName {
	if g.byName[name] != nil {
		return g.byName[name]
	}
	u := &usedName{segments: strings.Split(name, "/")}
	top := slices.IndexFunc(u.segments, func(s string) bool { return s != "" })
	u.directory = u.segments[:min(top+1, len(u.segments)-1)]
	if slices.Contains(u.segments, wildcard) {
		g.patterns = append(g.patterns, u)
	}
	if known := g.knownPattern(name); known != nil {
		for i, s := range known.segments {
			if s == wildcard {
				u.directory = known.segments[:i+1]
			}
		}
	}
	g.all = append(g.all, u)
	g.byName[name] = u
	return u
}

// knownPattern returns the first pattern that covers the name, or nil. What the survey has told apart stays so.
func (g *nameGroup) knownPattern(name string) *usedName {
	if u := g.byName[name]; u != nil && u.users&bySurvey != 0 {
		return u
	}
	segments := strings.Split(name, "/")
	isCovered := func(p, s string) bool { return p == s || (p == wildcard && s != "") }
	covers := func(p *usedName) bool { return slices.EqualFunc(p.segments, segments, isCovered) }
	if i := slices.IndexFunc(g.patterns, covers); i >= 0 {
		return g.patterns[i]
	}
	return nil
}

// noteSurveyed adds a name or a pattern of the survey.
func (n *names) noteSurveyed(use, name string) {
	u := n.group(use, name).add(name)
	u.users = bySurvey
	u.lasts = true
}

// note adds that the instance has used the name at that time. It returns the name, or its pattern if that is known.
func (n *names) note(use, name, instance string, at time.Duration) string {
	g := n.group(use, name)
	isHolding := !strings.HasPrefix(use, "to ")
	if n.processes[instance] == 0 {
		n.started++
		n.processes[instance] = n.started
	}
	known := g.knownPattern(name)
	isNew := g.byName[name] == nil
	if isNew && len(g.all) < maxNames && (known == nil || isHolding) {
		if u := g.add(name); known == nil {
			g.findFamily(u, at)
		}
	}
	for _, u := range []*usedName{g.byName[name], known} {
		if u != nil {
			u.users = u.users | 2<<(n.processes[instance]%63)
			u.service = apprecord.Service(instance)
			u.from = cmp.Or(u.from, at)
			u.until = max(u.until, at)
			u.lasts = u.lasts || isHolding || u.until-u.from >= minOpen
		}
	}
	if known != nil {
		return strings.Join(known.segments, "/")
	}
	return name
}

// siblings returns the names of this run that differ from u in the fewest segments.
func (g *nameGroup) siblings(u *usedName) (closest []*usedName) {
	fewest := len(u.segments)
	for _, other := range g.all {
		_, distance := unite(u, other)
		if distance == 0 || distance > fewest || other.users == bySurvey || !agree(u.directory, other.segments) {
			continue
		}
		if distance < fewest {
			closest = nil
			fewest = distance
		}
		closest = append(closest, other)
	}
	return closest
}

// findFamily adds the pattern of the new name and its siblings, if those are many, or keep coming and going.
func (g *nameGroup) findFamily(u *usedName, now time.Duration) {
	type family struct {
		size, shortLived int
		last             *usedName
	}
	families := map[string]family{}
	for _, other := range g.siblings(u) {
		pattern, _ := unite(u, other)
		f := families[pattern]
		if f.last != nil {
			if between, _ := unite(f.last, other); between != pattern {
				continue // these two share a segment that the new name lacks
			}
		}
		if now-other.until > other.until-other.from && (f.last == nil || other.from >= f.last.from+minOpen) {
			f.shortLived++
		}
		f.size = f.size + 1
		f.last = other
		if families[pattern] = f; f.size >= minFamily || f.shortLived >= minShortLived {
			g.add(pattern)
			return
		}
	}
}

// areVariants reports whether two names may be one thing with different IDs. They are if they belong to different
// starts or instances, or if one has followed the other with a new lease.
func (n *names) areVariants(a, b *usedName) bool {
	switch {
	case a.users&b.users&bySurvey != 0: // the survey has told them apart
		return false
	case a.users == bySurvey, b.users == bySurvey:
		return a.users != 0 && b.users != 0
	case a.service != b.service, a.lasts != b.lasts, !agree(a.directory, b.segments), !agree(b.directory, a.segments):
		return false
	case a.users&b.users == 0:
		return true
	}
	return a.lasts && min(a.until, b.until) < max(a.from, b.from) && n.leasedAt > min(a.from, b.from)
}

// closestVariant returns the variant of the name that differs in the fewest segments, and the pattern of both.
func (n *names) closestVariant(g *nameGroup, u *usedName) (closest *usedName, pattern string, distance int) {
	distance = math.MaxInt
	for _, other := range g.all {
		if !n.areVariants(u, other) {
			continue
		}
		if p, d := unite(u, other); d > 0 && d < distance {
			closest = other
			pattern = p
			distance = d
		}
	}
	return closest, pattern, distance
}

// pattern returns the name with a wildcard for each ID. An ID is a segment that was seen to vary: within a family, or
// between two variants that are each other's closest.
func (n *names) pattern(use, name string) string {
	g := n.group(use, name)
	u := cmp.Or(g.knownPattern(name), g.byName[name])
	if u == nil {
		return name
	}
	if other, pattern, distance := n.closestVariant(g, u); other != nil {
		if _, _, back := n.closestVariant(g, other); back >= distance {
			return pattern
		}
	}
	if keys := string(apprecord.LeasedKey); !slices.Contains(u.segments, wildcard) && use != keys {
		return n.pattern(keys, name) // a request or a watch of a leased key has the IDs of that key
	}
	return strings.Join(u.segments, "/")
}

// A class is the holdings of one kind whose names match a pattern.
type class struct {
	kind    kind
	pattern string
}

func (t *Tracker) classOf(kind kind, name string) class {
	return class{kind, t.names.pattern(string(kind), name)}
}

// KindOf returns the kind of request with a wildcard for each ID.
func (t *Tracker) KindOf(k RequestKind) RequestKind {
	return k.MapKeys(func(operation, key string) string { return t.names.pattern("to "+operation, key) })
}

// noteKind notes the names of a request, and returns its kind with the patterns that are known for good.
func (t *Tracker) noteKind(k RequestKind, instance string, at time.Duration) RequestKind {
	return k.MapKeys(func(operation, key string) string { return t.names.note("to "+operation, key, instance, at) })
}

// noteSurveyedNames notes the names and patterns of the expectations.
func (t *Tracker) noteSurveyedNames() {
	x := t.Config.Expected
	for _, e := range x.Holdings {
		t.names.noteSurveyed(string(e.Kind), e.Pattern)
	}
	kinds := append([]RequestKind{t.Config.OnlyKind}, x.Requests...)
	for _, r := range x.Routines {
		kinds = append(kinds, r.Kind)
	}
	for _, k := range kinds {
		k.MapKeys(func(operation, key string) string {
			t.names.noteSurveyed("to "+operation, key)
			return key
		})
	}
}
