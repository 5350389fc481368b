package command

import (
	"fmt"
	"io"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// checkCertificate finds a certificate of a run, and verifies it.
func checkCertificate(dir *results.Dir, w io.Writer) error {
	h, notes, err := dir.History()
	if err != nil {
		return cli.HarnessError(err)
	}
	printNotes(notes)
	p, _, err := dir.Plan()
	if err != nil {
		return cli.HarnessError(err)
	}
	r, ops, err := judge.Certify(p, h)
	fmt.Fprintf(w, "%v\n", r)
	if r.Verdict != check.Valid {
		return cli.VerdictError(r.Verdict)
	}
	if err != nil {
		return cli.HarnessError(fmt.Errorf("the certificate does not hold: %w", err))
	}
	fmt.Fprintf(w, "certificate: an order of %d operations explains all answers, as a second program found as well\n",
		ops)
	return nil
}
