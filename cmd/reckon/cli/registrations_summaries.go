package cli

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// summaries has the line that reckon list prints for each argument, by its kind. Package trait has those of the
// faults. Any other argument is listed with the beginning of its Doc.
var summaries = map[string]map[string]string{
	"system": {
		"etcd":             "the built-in etcd; also etcd@VERSION and etcd@PATH",
		"etcd-no-pre-vote": "etcd with pre-vote turned off",
		"gossip":           "a leaderless, eventually consistent store",
		"memory":           "a single in-memory server, as a baseline",
		"memory-liar":      "a server with planted bugs, to show the checks at work",
		"program":          "your own store, described in a YAML file",
	},
	"topology": {
		"simple": "the same link between every two hosts",
		"wan":    "one data centre per node, with local clients",
	},
	"workload": {
		"api":           "random requests from etcd's whole API",
		"app":           "your own application on each client host",
		"append":        "transactions that append to lists, as in Jepsen",
		"control-plane": "a real Kubernetes control plane and its clients",
		"filetree":      "workers that change and verify file systems",
		"kibishii":      "workers that generate and verify trees of files",
		"kubernetes":    "the requests that an API server sends to etcd",
		"lease":         "leases that are renewed, revoked or left to expire",
		"lock":          "writes under etcd's mutex and election",
		"mixed":         "gets, puts, deletes, ranges and transactions",
		"script":        "the operations that you list in --script",
		"sessions":      "clients that write, read back and delete",
		"set":           "keys that are written once and read later",
		"uniform":       "reads and writes of random keys at a fixed rate",
		"watch":         "the operations of mixed, plus watch streams",
	},
}

// Group returns the group of a fault, and the zero Group for other kinds.
func (r Registration) Group() trait.Group {
	if r.Kind != "fault" {
		return trait.Group{}
	}
	return trait.GroupOf(r.Name)
}

// Summary returns a description that fits on one line.
func (r Registration) Summary() string {
	if summary := trait.Summary(r.Name); summary != "" && r.Kind == "fault" {
		return summary
	}
	if summary := summaries[r.Kind][r.Name]; summary != "" {
		return summary
	}
	const maxLength = 54
	if len(r.Doc) <= maxLength {
		return r.Doc
	}
	end := strings.LastIndexByte(r.Doc[:maxLength-3], ' ')
	return r.Doc[:max(end, 0)] + " ..."
}
