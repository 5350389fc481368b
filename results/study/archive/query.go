package archive

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// A Query says which runs are wanted, and in which order. The zero value wants all, the newest first.
type Query struct {
	Args    []string       // each must be one of the run's arguments; "etcd" stands for "etcd@v3.5" as well
	Verdict results.Status // a verdict, or a value of Run.Status; "" for any
	From    time.Time      // began then or later
	Before  time.Time      // began earlier
	Flags   []string       // "rate" or "rate=1000"; the values of a list may follow one by one
	Sort    string         // "" for the date, "verdict", or a measure's Name: the worst first
	// ByStatus keeps the verdict "valid" from matching runs that missed a threshold.
	ByStatus bool
}

// Fields are the names by which people state a query; Parse says what each may be.
var Fields = []string{"word", "verdict", "since", "until", "flag", "sort"}

// Parse reads a query from its fields. Its errors name the field and what is allowed.
func Parse(field func(name string) string) (q Query, err error) {
	q.Args, q.Flags = pieces(field("word")), pieces(field("flag"))
	for i, w := range q.Args {
		q.Args[i] = trait.CanonicalNames(w)
	}
	for i, f := range q.Flags {
		name, value, given := strings.Cut(strings.TrimLeft(f, "-"), "=")
		alias := flags.FindAlias(name)
		_, now := plan.WithCurrentNames(nil, []string{alias.Flag})
		if q.Flags[i] = now[0]; given {
			q.Flags[i] += "=" + alias.Value(value)
		}
	}
	verdicts := []string{"valid", "invalid", "harness", "unknown", "failed", "inconclusive"}
	if q.Verdict = results.Status(field("verdict")); q.Verdict != "" && !slices.Contains(verdicts, string(q.Verdict)) {
		return q, flags.Suggest("verdict", string(q.Verdict), verdicts)
	}
	if q.From, err = day("since", field("since")); err != nil {
		return q, err
	}
	if q.Before, err = day("until", field("until")); err != nil {
		return q, err
	}
	if !q.Before.IsZero() {
		q.Before = q.Before.AddDate(0, 0, 1)
	}
	switch name := field("sort"); name {
	case "", "date":
	case "verdict":
		q.Sort = name
	default:
		m, err := measure.Find(name)
		if err != nil {
			return q, fmt.Errorf("sort: want date, verdict or a measure: %w", err)
		}
		q.Sort = m.Name
	}
	return q, nil
}

func pieces(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == ',' })
}

func day(name, text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	t, err := time.ParseInLocation(time.DateOnly, text, time.Local)
	if err != nil {
		return t, fmt.Errorf("%s %q: want a day, as in 2026-12-31", name, text)
	}
	return t, nil
}

// Select returns the runs that the query wants, in its order, and without copies. To sort by a slice, they must come
// from Index.With.
func (q Query) Select(all []*Run) (some []*Run) {
	for _, r := range withoutCopies(all) {
		if q.wants(r) {
			some = append(some, r)
		}
	}
	if q.Sort == "" {
		return some
	}
	worst := map[results.Status]float64{results.StatusInvalid: 0, results.StatusInconclusive: 1, results.StatusUnknown: 2, results.StatusValid: 3}
	rank := func(r *Run) float64 { return worst[r.Verdict] }
	if m, err := measure.FindStored(q.Sort); err == nil && q.Sort != "verdict" {
		i := indexOf(m.Name)
		rank = func(r *Run) float64 {
			switch v := r.value(i, m.Name); {
			case math.IsNaN(v):
				return math.Inf(1)
			case m.Higher:
				return v
			default:
				return -v
			}
		}
	}
	slices.SortStableFunc(some, func(a, b *Run) int { return cmp.Compare(rank(a), rank(b)) })
	return some
}

func (q Query) wants(r *Run) bool {
	if q.Verdict != "" && r.Verdict != q.Verdict && r.Status() != string(q.Verdict) {
		return false
	}
	if q.ByStatus && q.Verdict == results.StatusValid && r.Status() != string(q.Verdict) {
		return false
	}
	if r.Started.Before(q.From) || (!q.Before.IsZero() && !r.Started.Before(q.Before)) {
		return false
	}
	for _, w := range q.Args {
		if !slices.ContainsFunc(r.Args, func(has string) bool {
			return slices.ContainsFunc(strings.Split(has, ","), func(one string) bool { return one == w || strings.HasPrefix(one, w+"@") })
		}) {
			return false
		}
	}
	return hasFlags(q.Flags, slices.Concat(r.Flags, r.Written))
}

// hasFlags reports whether a run was given the wanted flags. What follows "name=value" may be another flag, or go on with
// a value that is a list.
func hasFlags(wanted, flags []string) bool {
	for n := range wanted {
		value := pieces(strings.Join(wanted[:n+1], " "))
		if slices.ContainsFunc(flags, func(has string) bool {
			return slices.Equal(pieces(has), value) || n == 0 && strings.HasPrefix(has, wanted[0]+"=")
		}) && hasFlags(wanted[n+1:], flags) {
			return true
		}
	}
	return len(wanted) == 0
}
