package results

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A parser reads JSON lines with a "msg", as etcd and Go's slog write them. It takes any other line as plain text.
type parser struct {
	loadStart time.Time
	nodes     map[string]string // by member ID; a replaced member has several IDs
	redact    bool
}

var (
	// etcd prints an ID in hexadecimal, without leading zeros.
	memberID = regexp.MustCompile(`[0-9a-f]{10,}`)
	// traceID begins the messages of slow requests in older versions of etcd, and would keep them from folding.
	traceID       = regexp.MustCompile(`^trace\[\d+\]`)
	localMemberID = regexp.MustCompile(`"local-member-id":"([0-9a-f]+)"`)
)

// learnMemberID notes the node's ID, if the line has it.
func (p *parser) learnMemberID(node string, raw []byte) {
	if m := localMemberID.FindSubmatch(raw); m != nil {
		p.nodes[string(m[1])] = node
	}
}

func (p *parser) withNodeNames(s string) string {
	return memberID.ReplaceAllStringFunc(s, func(id string) string { return cmp.Or(p.nodes[id], id) })
}

const redacted = "(hidden, as it could quote the snapshot)"

var (
	// columnFields are shown in a column.
	columnFields = []string{"ts", "time", "level", "msg"}
	// skippedNodeFields are on the wall clock, or say nothing about what happened. Other programs may use these names
	// for anything.
	skippedNodeFields = []string{
		"logger", "caller", "local-member-id", "cluster-id", "start", "end", "start time", "trace_id", "step_count",
	}
)

// parse returns the line without its source, and whether it has a time of its own.
func (p *parser) parse(raw []byte, ofNode bool) (line LogLine, stamped bool) {
	var entry map[string]json.RawMessage
	if !bytes.HasPrefix(raw, []byte("{")) || json.Unmarshal(raw, &entry) != nil || entry["msg"] == nil {
		if p.redact {
			return LogLine{Message: redacted}, false
		}
		return LogLine{Message: p.withNodeNames(string(raw))}, false
	}
	const maxLevel = 8
	line.Level = human.Line(history.Printable(strings.ToLower(unquote(entry["level"]))), maxLevel)
	line.Message = p.withNodeNames(unquote(entry["msg"]))
	// etcd's own messages are constants, and raft's have only numbers. Those of bbolt and gRPC can have anything.
	if logger := unquote(entry["logger"]); p.redact && logger != "" && logger != "raft" {
		line.Message = redacted
	}
	line.Fields, line.subject = p.formatFields(entry, ofNode)
	if ofNode {
		line.Message = traceID.ReplaceAllString(line.Message, "trace")
	} else {
		line.subject = line.Fields
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700"} {
		if at, err := time.Parse(layout, cmp.Or(unquote(entry["ts"]), unquote(entry["time"]))); err == nil {
			line.At = at.Sub(p.loadStart)
			return line, true
		}
	}
	return line, false
}

// formatFields returns all fields of the entry, and those that name a peer or an error. These come first, followed by
// durations, so that they survive when the line is cut.
func (p *parser) formatFields(entry map[string]json.RawMessage, ofNode bool) (all, subject string) {
	var subjects, durations, others []string
	for _, key := range slices.Sorted(maps.Keys(entry)) {
		if slices.Contains(columnFields, key) || (ofNode && slices.Contains(skippedNodeFields, key)) {
			continue
		}
		value := unquote(entry[key])
		field := key + "=" + p.withNodeNames(value)
		switch {
		case p.nodes[value] != "":
			subjects = append(subjects, field)
		case key == "took" || key == "time spent" || strings.HasSuffix(key, "duration"):
			durations = append(durations, field)
		case p.redact:
		case key == "error" || key == "err":
			subjects = append(subjects, field)
		default:
			others = append(others, field)
		}
	}
	return strings.Join(slices.Concat(subjects, durations, others), " "), strings.Join(subjects, " ")
}

// unquote returns the content of a JSON string, or the text of any other value.
func unquote(value json.RawMessage) (s string) {
	if json.Unmarshal(value, &s) != nil {
		return string(value)
	}
	return s
}
