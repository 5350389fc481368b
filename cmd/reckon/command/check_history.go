package command

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/results/judge/foreign"
	"github.com/reckon-bench/reckon/results/show/export"
)

// A historyCheck is reckon check --history: it judges what another program recorded.
type historyCheck struct {
	file    string // "": none is given
	format  string
	promise foreign.Promise
	limit   time.Duration
}

// bind declares the flags of the check.
func (c *historyCheck) bind(fs *pflag.FlagSet) {
	names, _ := foreign.Formats()
	fs.StringVar(&c.file, "history", "", "judge this file, which another program recorded, "+
		"also if compressed with gzip; or the directory of a Jepsen test, or of a report of etcd-robustness")
	flags.ChoiceVar(fs, &c.format, "format", "jepsen-edn", append(names, robustnessFormat), "how it is written")
	models, _ := foreign.Models()
	flags.ChoiceVar(fs, &c.promise.Model, "model", "cas-register", models,
		"what the store is to behave like, each key by itself")
	fs.StringVar(&c.promise.Initial, "initial", "",
		"the value of a register, a key or a counter before the history begins (default none, or 0)")
	fs.StringVar(&c.promise.Total, "total", "",
		"what all accounts of a bank have together (default what the first read says)")
	fs.BoolVar(&c.promise.Overdrafts, "negative-balances", false, "an account of a bank may have less than nothing")
	fs.BoolVar(&c.promise.Linearizable, "linearizable", false,
		"a read of a set or a bank must not miss an element, or a transfer, from before it")
	flags.SecondsVar(fs, &c.limit, "limit", time.Minute, "how long the search for an order may take")
}

// formats describes the formats that can be read, a line each.
func (c *historyCheck) formats() string {
	var b strings.Builder
	names, docs := foreign.Formats()
	for i, name := range names {
		fmt.Fprintf(&b, "  %-16s %s\n", name, docs[i])
	}
	fmt.Fprintf(&b, "  %-16s %s\n", robustnessFormat,
		"operations.json of etcd's robustness tests, judged by the store's revisions whatever --model is")
	fmt.Fprint(&b, "\nModels:\n")
	names, docs = foreign.Models()
	for i, name := range names {
		fmt.Fprintf(&b, "  %-16s %s\n", name, docs[i])
	}
	return b.String()
}

const robustnessFormat = "etcd-robustness"

// checkRobustness judges the operations of etcd's robustness tests: those of a file, or of all clients of a
// report's directory.
func (c *historyCheck) checkRobustness(w io.Writer) error {
	paths := files.Glob(c.file, "client-*/operations.json")
	if len(paths) == 0 {
		paths = []string{c.file}
	}
	var h history.History
	for _, path := range paths {
		if err := readHistory(path, func(r io.Reader) error { return export.ReadRobustness(r, &h) }); err != nil {
			return err
		}
	}
	r := check.Revisions(&h)
	fmt.Fprintf(w, "%s: %s\n", r.Verdict, r.Detail)
	for i, o := range r.Evidence {
		if i == 0 {
			fmt.Fprintf(w, "\nThese operations prove it:\n")
		}
		fmt.Fprintln(w, " ", o)
	}
	return cli.VerdictError(r.Verdict)
}

// validate returns an error for arguments and flags that cannot be combined with --history. recorded is whether a flag
// was given that only applies to recorded runs.
func (c *historyCheck) validate(args []string, recorded bool) error {
	switch {
	case len(args) > 0:
		return fmt.Errorf("check --history FILE cannot be combined with a run's directory: %s", args[0])
	case recorded:
		return fmt.Errorf("--certificate and --stream only apply to reckon's own runs, not to --history")
	case c.limit < time.Second:
		return fmt.Errorf("--limit %v: must be at least 1s", c.limit)
	}
	return c.promise.Valid()
}

// maxEvidence is how many operations of the evidence are printed.
const maxEvidence = 40

// run judges the file and prints the result; the error has the exit status.
func (c *historyCheck) run(w io.Writer) error {
	if c.format == robustnessFormat {
		return c.checkRobustness(w)
	}
	path, err := historyFile(c.file)
	if err != nil {
		return err
	}
	var h foreign.History
	err = readHistory(path, func(r io.Reader) (err error) {
		h, err = foreign.Read(c.format, r)
		return err
	})
	if err != nil {
		return err
	}
	v, err := h.Judge(c.promise, c.limit)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	fmt.Fprintf(w, "%s: %s\n", v.Verdict, v.Detail)
	for _, note := range h.Notes(c.promise) {
		fmt.Fprintln(w, "note:", note)
	}
	if n := len(v.Evidence); n > 0 {
		which := "These operations prove it"
		if n > maxEvidence {
			which = fmt.Sprintf("These are the last %d of the %d operations that prove it", maxEvidence, n)
		}
		fmt.Fprintf(w, "\n%s:\n", which)
		for _, o := range v.Evidence[max(0, n-maxEvidence):] {
			fmt.Fprintln(w, " ", o)
		}
	}
	return cli.VerdictError(v.Verdict)
}
