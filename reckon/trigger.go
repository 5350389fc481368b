package reckon

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strconv"
	"strings"
	"sync"
)

// This file holds the conditions at which a fault is injected, where that is not a planned time: "leader-change", "term
// > 3", "revision > 1000", "ops > 500", "metric NAME > X", `log ~ "regexp"` and "uprobe SYMBOL". A Condition is what
// was written; a Watch decides from observations when it holds. Whoever makes the observations, of a real or a
// simulated cluster, is elsewhere.

// TriggerKind is what a condition is about.
type TriggerKind string

// The kinds of conditions.
const (
	TriggerLeaderChange TriggerKind = "leader-change" // a member begins to lead a newer term
	TriggerTerm         TriggerKind = "term"          // of any member
	TriggerRevision     TriggerKind = "revision"      // of any member's store
	TriggerOps          TriggerKind = "ops"           // operations of the load that have ended
	TriggerMetric       TriggerKind = "metric"        // of any member, summed over its labels
	TriggerLog          TriggerKind = "log"           // a line of any member's log
	TriggerUprobe       TriggerKind = "uprobe"        // a member's program enters a function
	TriggerAppJudged    TriggerKind = "app-judged"    // the rules of a user's application hold, or its time to recover is up
)

// A Trigger holds at some moment of a run, or never. The zero Condition is none.
type Trigger struct {
	Kind    TriggerKind
	Name    string         // of the metric, or of the function
	Compare string         // how a number must compare with Than: ">", ">=", "<", "<=" or "=="
	Than    float64        // a number
	Pattern *regexp.Regexp // of the log's line
}

// usage lists what a condition can be.
const usage = `want leader-change, term > N, revision > N, ops > N, metric NAME > X, log ~ "REGEXP" or uprobe SYMBOL`

// comparison is a name and a number with an operator between them.
var comparison = regexp.MustCompile(`^([A-Za-z_:][A-Za-z0-9_:]*)\s*(>=|<=|==|>|<)\s*(\S+)$`)

// ParseTrigger reads a condition. Its errors are one line, and say what is allowed.
func ParseTrigger(text string) (c Trigger, err error) {
	text = strings.TrimSpace(text)
	if kind := TriggerKind(text); kind == TriggerLeaderChange || kind == TriggerAppJudged {
		return Trigger{Kind: kind}, nil
	}
	if rest, ok := strings.CutPrefix(text, string(TriggerUprobe)+" "); ok {
		if name := strings.TrimSpace(rest); name != "" && !strings.ContainsAny(name, " \t") {
			return Trigger{Kind: TriggerUprobe, Name: name}, nil
		}
		return c, errors.New("uprobe wants one function, such as go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).applySnapshot")
	}
	if rest, ok := strings.CutPrefix(text, string(TriggerLog)); ok {
		if pattern, ok := strings.CutPrefix(strings.TrimSpace(rest), "~"); ok {
			return parseLog(strings.TrimSpace(pattern))
		}
	}
	rest, metric := strings.CutPrefix(text, string(TriggerMetric)+" ")
	m := comparison.FindStringSubmatch(strings.TrimSpace(rest))
	if m == nil {
		return c, errors.New(usage)
	}
	c = Trigger{Kind: TriggerKind(m[1]), Compare: m[2]}
	if c.Than, err = strconv.ParseFloat(m[3], 64); err != nil || c.Than != c.Than {
		return Trigger{}, fmt.Errorf("%s: want a number", m[3])
	}
	switch {
	case metric, strings.Contains(m[1], "_"): // as all names of etcd's metrics do
		c.Kind = TriggerMetric
		c.Name = m[1]
	case c.Kind != TriggerTerm && c.Kind != TriggerRevision && c.Kind != TriggerOps:
		return Trigger{}, errors.New(usage)
	}
	return c, nil
}

func parseLog(pattern string) (c Trigger, err error) {
	if len(pattern) > 1 && pattern[0] == '"' && pattern[len(pattern)-1] == '"' {
		pattern = pattern[1 : len(pattern)-1] // not unquoted: \d stays what it is in a regular expression
	}
	if pattern == "" {
		return c, errors.New(`log ~ wants a regular expression, such as log ~ "compact.*revision"`)
	}
	c = Trigger{Kind: TriggerLog}
	if c.Pattern, err = regexp.Compile(pattern); err != nil {
		if wrong, ok := errors.AsType[*syntax.Error](err); ok {
			return Trigger{}, fmt.Errorf("%s: %s", wrong.Code, wrong.Expr)
		}
		return Trigger{}, err
	}
	return c, nil
}

// None reports whether there is no condition.
func (t Trigger) None() bool { return t.Kind == "" }

// String returns what Parse reads.
func (t Trigger) String() string {
	switch t.Kind {
	case "", TriggerLeaderChange, TriggerAppJudged:
		return string(t.Kind)
	case TriggerLog:
		return fmt.Sprintf(`log ~ "%s"`, t.Pattern)
	case TriggerUprobe:
		return "uprobe " + t.Name
	}
	number := strconv.FormatFloat(t.Than, 'f', -1, 64)
	if t.Kind == TriggerMetric {
		return fmt.Sprintf("metric %s %s %s", t.Name, t.Compare, number)
	}
	return fmt.Sprintf("%s %s %s", t.Kind, t.Compare, number)
}

// Type and Set make a Condition a flag's value.
func (t *Trigger) Type() string { return "CONDITION" }

// Set reads the flag's value.
func (t *Trigger) Set(text string) (err error) {
	*t, err = ParseTrigger(text)
	return err
}

// holds compares the number with that of the condition.
func (t Trigger) holds(x float64) bool {
	switch t.Compare {
	case ">":
		return x > t.Than
	case ">=":
		return x >= t.Than
	case "<":
		return x < t.Than
	case "<=":
		return x <= t.Than
	}
	return x == t.Than
}

// A TriggerMember is one observation of a member.
type TriggerMember struct {
	Name     string
	Leads    bool
	Term     uint64
	Revision int64 // of its store; 0: not known
}

// A TriggerWatch decides when a condition holds, from observations made since it was begun. It is safe for
// concurrent use.
type TriggerWatch struct {
	Trigger
	mu  sync.Mutex
	led uint64 // the newest term that was led when the watch began
}

// NewTriggerWatch begins to wait for the condition, on a cluster that was just observed to be so.
func NewTriggerWatch(c Trigger, now []TriggerMember) *TriggerWatch {
	w := &TriggerWatch{Trigger: c}
	for _, m := range now {
		if m.Leads {
			w.led = max(w.led, m.Term)
		}
	}
	return w
}

// Saw takes in an observation of a member. It returns what made the condition hold, for people; ""
// while it does not.
func (w *TriggerWatch) Saw(m TriggerMember) (why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.Kind == TriggerLeaderChange && m.Leads && m.Term > w.led:
		return fmt.Sprintf("%s leads term %d", m.Name, m.Term)
	case w.Kind == TriggerTerm && w.holds(float64(m.Term)):
		return fmt.Sprintf("%s is in term %d", m.Name, m.Term)
	case w.Kind == TriggerRevision && m.Revision > 0 && w.holds(float64(m.Revision)):
		return fmt.Sprintf("%s is at revision %d", m.Name, m.Revision)
	}
	return ""
}

// Counted takes in how many operations have ended, as Saw does.
func (w *TriggerWatch) Counted(ops int64) (why string) {
	if w.Kind != TriggerOps || !w.holds(float64(ops)) {
		return ""
	}
	return fmt.Sprintf("%d operations have ended", ops)
}

// Measured takes in the value of the condition's metric, as Saw does.
func (w *TriggerWatch) Measured(member string, x float64) (why string) {
	if w.Kind != TriggerMetric || !w.holds(x) {
		return ""
	}
	return fmt.Sprintf("%s has %s %s", member, w.Name, strconv.FormatFloat(x, 'f', -1, 64))
}

// Wrote takes in one line of a member's log, as Saw does.
func (w *TriggerWatch) Wrote(member string, line []byte) (why string) {
	if w.Kind != TriggerLog || !w.Pattern.Match(line) {
		return ""
	}
	const shown = 200
	return fmt.Sprintf("%s wrote: %s", member, line[:min(len(line), shown)])
}
