package config

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file tells what happened last in a log, whose rotated parts may have been joined in any order.

// A moment is a line of a log. Its time is zero if the line has none.
type moment struct {
	place
	time time.Time
}

// entryTime matches etcd's own time in JSON and in the console format. It leaves out the colon of the zone.
var entryTime = regexp.MustCompile(`(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[-+]\d\d)):?(\d\d)?["\t]`)

func momentOf(entry word) moment {
	m := moment{place: entry.place}
	if parts := entryTime.FindStringSubmatch(entry.text); parts != nil {
		m.time, _ = time.Parse("2006-01-02T15:04:05Z0700", parts[1]+parts[2])
	}
	return m
}

// isAfter compares the times, or the lines where those do not tell.
func (m moment) isAfter(other moment) bool {
	if m.time.IsZero() || other.time.IsZero() || m.time.Equal(other.time) {
		return m.line > other.line
	}
	return m.time.After(other.time)
}

// addStart keeps a start, unless its member has a later one.
func (l *logReader) addStart(source string, p *launch) {
	keepLater := func(starts map[string]*launch, key string) {
		if starts[key] == nil || p.isAfter(starts[key].moment) {
			starts[key] = p
		}
	}
	origin := processID.ReplaceAllString(source, "")
	if origin != source {
		p.host = origin
		p.program = origin[strings.LastIndex(origin, " ")+1:]
	}
	if p.host != "" && scalar(p.fields["initial-cluster"]) != "" {
		keepLater(l.joined, p.host)
	}
	unnamed := "cut off: " + origin // stands for the name in a line that cannot be decoded
	if cut := l.started[unnamed]; cut != nil && p.isAfter(cut.moment) {
		delete(l.started, unnamed)
	}
	keepLater(l.started, cmp.Or(scalar(p.fields["name"]), unnamed))
	if p.isAfter(l.last.moment) {
		l.last = *p
	}
	if p.isAfter(l.voted) {
		l.config.Voters = 0
		l.config.VotersMayGrow = false
		l.voted = p.moment
	}
}

// setVoters notes a number of voters, unless a later start or number is known.
func (l *logReader) setVoters(n int, at moment) {
	if c := &l.config; at.isAfter(l.voted) {
		c.VotersMayGrow = n == 0 || (c.VotersMayGrow && n >= c.Voters)
		c.Voters = n
		l.voted = at
	}
}

// dropFormerMembers drops each member whose host has since joined another cluster, such as the one that a package
// starts when it is installed.
func (l *logReader) dropFormerMembers() {
	maps.DeleteFunc(l.started, func(name string, p *launch) bool {
		joined := l.joined[p.host]
		return joined != nil && joined.isAfter(p.moment) &&
			!strings.Contains(","+scalar(joined.fields["initial-cluster"]), ","+name+"=")
	})
}

// noteLaunch notes a line of a process that has not started yet, unless another follows the last start.
func (l *logReader) noteLaunch(at moment) {
	if !l.unfinished.isAfter(l.last.moment) {
		l.unfinished = at
	}
}

// journalProcess returns "etcd[41" for a line of a journal, or nil.
func journalProcess(line []byte) []byte {
	const maxPrefixBytes = 200
	if prefix, _, found := bytes.Cut(line[:min(len(line), maxPrefixBytes)], []byte("]: ")); found {
		return prefix[bytes.LastIndexByte(prefix, ' ')+1:]
	}
	return nil
}

// noteSilentProcesses notes the processes of etcd in a journal. At the level warn, they log none of a start's messages.
func (l *logReader) noteSilentProcesses() {
	for _, process := range slices.Sorted(maps.Keys(l.processes)) {
		if l.last.host != "" && strings.HasPrefix(process, l.last.program+"[") {
			l.noteLaunch(l.processes[process])
		}
	}
}
