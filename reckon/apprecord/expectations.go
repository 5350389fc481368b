package apprecord

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Limits on expectations, which must fit into one argument of a command.
const (
	MaxExpectedBytes = 64 << 10
	MaxExpected      = 100_000 // holdings
	maxWarmUp        = time.Hour
	MaxPeriod        = 32 * time.Second // of a routine
	// MaxTTL bounds the leases whose expiry a drill waits for.
	MaxTTL = 2 * time.Minute
)

// HoldingKind is a kind of holding.
type HoldingKind string

// The kinds of holdings.
const (
	LeasedKey  HoldingKind = "key"
	KeyWatch   HoldingKind = "key-watch"
	RangeWatch HoldingKind = "watch"
)

// Rule returns the rule that expects such holdings back.
func (k HoldingKind) Rule() Rule {
	if k == LeasedKey {
		return Registrations
	}
	return Watches
}

// Expectations are what an application holds when there is no fault.
type Expectations struct {
	WarmUp   time.Duration // from when it is ready until it has acquired everything
	Holdings []Expectation
	Routines []Routine
	Period   time.Duration // the longest of the routines

	// Measured is false in a drill that an older reckon has saved. That has none of these, and no rates.
	Measured         bool
	Watchers, Leases int           // the most at once
	LockTime         time.Duration // for how long a short lock was held at most; 0 if there was none

	LeaseTTL time.Duration // the longest of the leases that last and are renewed, also without a key

	// Only a scenario with a RequestFault has these.
	Hosts    []string      // whose instances the fault affects from their start
	Requests []RequestKind // that the survey has seen
}

// InjectsAtStart reports whether a RequestFault has a first round while the application starts.
func (e Expectations) InjectsAtStart() bool { return len(e.Hosts) > 0 }

// Polls returns the keys that the application reads regularly.
func (e Expectations) Polls() (patterns []string) {
	for _, r := range e.Routines {
		if r.Kind.IsRead() {
			patterns = append(patterns, r.Kind.FirstPattern())
		}
	}
	return slices.Compact(patterns)
}

// A Routine is a kind of read or write that the application sends regularly.
type Routine struct {
	Instances int // how many send it
	Kind      RequestKind
	PerMinute int // of a write: how often the busiest instance sends it; 0 if that is not compared
}

// An Expectation is a number of holdings, by all instances together, whose names match a pattern.
type Expectation struct {
	Count   int
	Kind    HoldingKind
	Pattern string
}

// String returns text such as "2 key svc/*".
func (e Expectation) String() string {
	return fmt.Sprintf("%d %s %s", e.Count, e.Kind, escapeKey(e.Pattern))
}

// escapeKey escapes spaces, semicolons and bytes outside ASCII as in a URL.
func escapeKey(key string) string {
	var text []byte
	for _, b := range []byte(key) {
		if b <= ' ' || b > '~' || b == ';' || b == '%' {
			text = fmt.Appendf(text, "%%%02X", b)
		} else {
			text = append(text, b)
		}
	}
	return string(text)
}

const usageFormat = "up to %d watchers and %d leases, locks for "

// String returns text such as "within 1s; 2 key svc/*; 2 watch cfg/; 1 regular get flags/; every 5s".
func (e Expectations) String() string {
	entries := []string{"within " + e.WarmUp.String()}
	for _, expectation := range e.Holdings {
		entries = append(entries, expectation.String())
	}
	for _, r := range e.Routines {
		rate := ""
		if r.PerMinute > 0 {
			rate = fmt.Sprintf("%d/min ", r.PerMinute)
		}
		entries = append(entries, fmt.Sprintf("%d regular %s%s", r.Instances, rate, r.Kind))
	}
	if e.Period > 0 {
		entries = append(entries, "every "+e.Period.String())
	}
	if e.Measured {
		entries = append(entries, fmt.Sprintf(usageFormat+"%v", e.Watchers, e.Leases, e.LockTime))
	}
	if e.LeaseTTL > 0 {
		entries = append(entries, "renews "+e.LeaseTTL.String())
	}
	if e.InjectsAtStart() {
		entries = append(entries, "inject "+strings.Join(e.Hosts, " "))
	}
	for _, k := range e.Requests {
		entries = append(entries, "sends "+string(k))
	}
	return strings.Join(entries, "; ")
}

// MarshalText returns the text of String.
func (e Expectations) MarshalText() ([]byte, error) { return []byte(e.String()), nil }

// UnmarshalText reverses MarshalText.
func (e *Expectations) UnmarshalText(text []byte) error {
	entries := strings.Split(string(text), ";")
	length, ok := strings.CutPrefix(strings.TrimSpace(entries[0]), "within ")
	warmUp, err := time.ParseDuration(length)
	if !ok || err != nil || warmUp < 0 || warmUp > maxWarmUp {
		return fmt.Errorf("want a time of up to %v and then holdings, such as 'within 1s; 2 key svc/*'", maxWarmUp)
	}
	*e = Expectations{WarmUp: warmUp}
	total := 0
	for _, entry := range entries[1:] {
		if e.addEntry(strings.TrimSpace(entry)) {
			continue
		}
		expectation, ok := parseExpectation(entry)
		if !ok {
			return fmt.Errorf("%q: want a count, then key, watch or key-watch, and then a name", strings.TrimSpace(entry))
		}
		if expectation.Count > MaxExpected-total {
			return fmt.Errorf("want at most %d holdings", MaxExpected)
		}
		e.Holdings = append(e.Holdings, expectation)
		total = total + expectation.Count
	}
	return nil
}

// addEntry adds any entry but a holding. It returns false if the entry is not valid.
func (e *Expectations) addEntry(entry string) bool {
	first, rest, _ := strings.Cut(entry, " ")
	period, _ := time.ParseDuration(rest)
	var r Routine
	r.Instances, _ = strconv.Atoi(first)
	kind, isRoutine := strings.CutPrefix(rest, "regular ")
	if _, err := fmt.Sscanf(kind, "%d/min", &r.PerMinute); err == nil {
		_, kind, _ = strings.Cut(kind, " ")
	}
	switch r.Kind = RequestKind(kind); {
	case isRoutine && r.Instances > 0 && r.Kind.Validate() == nil:
		e.Routines = append(e.Routines, r)
	case first == "up":
		_, err := fmt.Sscanf(entry, usageFormat+"%s", &e.Watchers, &e.Leases, &rest)
		e.LockTime, _ = time.ParseDuration(rest)
		e.Measured = err == nil && e.LockTime.String() == rest
		return e.Measured
	case first == "every" && period > 0 && period <= MaxPeriod:
		e.Period = period
	case first == "renews" && period > 0:
		e.LeaseTTL = period
	case first == "inject" && rest != "":
		e.Hosts = strings.Fields(rest)
	case first == "sends" && RequestKind(rest).Validate() == nil:
		e.Requests = append(e.Requests, RequestKind(rest))
	default:
		return false
	}
	return true
}

func parseExpectation(text string) (e Expectation, ok bool) {
	fields := strings.Fields(text)
	if len(fields) != 3 {
		return e, false
	}
	count, countErr := strconv.Atoi(fields[0])
	pattern, patternErr := url.PathUnescape(fields[2])
	e = Expectation{count, HoldingKind(fields[1]), pattern}
	knownKind := slices.Contains([]HoldingKind{LeasedKey, KeyWatch, RangeWatch}, e.Kind)
	return e, countErr == nil && count > 0 && knownKind && patternErr == nil
}
