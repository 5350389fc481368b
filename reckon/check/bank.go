package check

import (
	"fmt"
	"iter"
)

// A Balance is an account as a read of all accounts returned it.
type Balance struct {
	Account string
	Amount  int64
	None    bool // the account exists, but has no amount
}

// Bank checks reads of all accounts of a bank while money is transferred between them. Every read must have the same
// total, and no balance may be negative unless overdrafts is set. If total is nil, the first read's total is used. Bank
// also returns the index of the first wrong read, or -1.
func Bank(reads iter.Seq[[]Balance], total *int64, overdrafts bool) (Result, int) {
	invalid := func(format string, args ...any) Result {
		return Result{Name: "bank", Verdict: Invalid, Detail: fmt.Sprintf(format, args...)}
	}
	assumed := total == nil
	n := 0
	for accounts := range reads {
		var sum int64
		for _, a := range accounts {
			switch {
			case a.None:
				return invalid("account %s has no balance", a.Account), n
			case a.Amount < 0 && !overdrafts:
				return invalid("account %s has %d", a.Account, a.Amount), n
			}
			sum += a.Amount
		}
		switch {
		case total == nil:
			total = &sum
		case sum != *total && assumed:
			return invalid("a read has a total of %d, and the first read one of %d", sum, *total), n
		case sum != *total:
			return invalid("a read has a total of %d, not %d", sum, *total), n
		}
		n++
	}
	switch {
	case n == 0:
		return Result{Name: "bank", Detail: "no read was answered, so there is nothing to judge by"}, -1
	case assumed:
		detail := fmt.Sprintf("%s with the same total, %d, which was not given", count(n, "read"), *total)
		return Result{Name: "bank", Verdict: Valid, Detail: detail}, -1
	}
	detail := fmt.Sprintf("%s with a total of %d", count(n, "read"), *total)
	return Result{Name: "bank", Verdict: Valid, Detail: detail}, -1
}
