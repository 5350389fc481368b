// Package foreign judges histories that other programs recorded: Jepsen's, and those that the tests
// of porcupine use. Their values need not be unique, so that an order of them is searched for.
//
//	h, err := foreign.Read("jepsen-edn", file)
//	verdict, err := h.Judge(foreign.Promise{Model: "cas-register"}, limit)
package foreign

import (
	"fmt"
	"io"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
)

// An Op is one operation of a foreign history. Instants are places in it, or nanoseconds.
type Op struct {
	Line      int // on which it begins, or ends where its beginning is not in the history
	Process   int
	Do        string // "read", "write", "cas", "append", "txn", "add" or "transfer"
	Key       string
	From      string             // of cas: the value that the key must have
	Value     string             // written, appended, added or read
	Nil       bool               // a read found nothing
	Unmatched bool               // a cas was answered: the key had another value
	Unknown   bool               // it may have taken effect, or not
	Failed    bool               // it never took effect
	Unbegun   bool               // only its end is in the history
	Parts     []check.AppendPart // of a txn
	Call, End int64
	Final     bool // it carries :final?, as the last reads of Maelstrom do
}

func (o Op) String() string {
	var s strings.Builder
	s.WriteString(fmt.Sprintf("process %d %s", o.Process, o.Do))
	if o.Key != "" {
		s.WriteString(" " + o.Key)
	}
	switch {
	case o.Do == "txn":
		for _, p := range o.Parts {
			if p.Read {
				s.WriteString(fmt.Sprintf(" %s:%v", p.Key, p.List))
			} else {
				s.WriteString(fmt.Sprintf(" %s+%s", p.Key, p.Value))
			}
		}
	case o.Do == "cas":
		s.WriteString(" " + o.From + " -> " + o.Value)
	case o.Nil:
		s.WriteString(": nothing")
	default:
		s.WriteString(": " + o.Value)
	}
	switch {
	case o.Failed:
		s.WriteString(", failed")
	case o.Unknown:
		s.WriteString(", outcome unknown")
	case o.Unmatched:
		s.WriteString(", not matched")
	}
	if o.Unbegun {
		return s.String()
	}
	return fmt.Sprintf("%s [%d, %d]", s.String(), o.Call, o.End)
}

// A History is what somebody recorded. Reads without an answer are not in it.
type History []Op

// formats differ in what a cas that failed says: of Jepsen nothing, as it may have failed for any reason.
var formats = []struct {
	name, doc string
	answered  bool // a cas that failed found another value
}{
	{"jepsen-edn", "Jepsen's history: a map for each invocation and completion, as EDN or JSON, or a line such as 0 :invoke :write 1; keys of jepsen.independent are known", false},
	{"porcupine", "the logs that the tests of porcupine use, of etcd and of a key-value store", true},
}

// Formats returns the names of the formats, each with what it is.
func Formats() (names, docs []string) {
	for _, f := range formats {
		names = append(names, f.name)
		docs = append(docs, f.doc)
	}
	return names, docs
}

// Read reads a history. The error names the line, and what was expected there.
func Read(format string, r io.Reader) (History, error) {
	names, _ := Formats()
	for _, f := range formats {
		if f.name != format {
			continue
		}
		p := pairing{open: map[int]int{}, answered: f.answered}
		if err := moments(r, p.take); err != nil {
			return nil, err
		}
		return p.end()
	}
	return nil, flags.Suggest("format", format, names)
}
