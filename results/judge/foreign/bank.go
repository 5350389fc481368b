package foreign

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
)

// bank judges reads of all accounts.
func (h History) bank(p Promise, limit time.Duration) (v Verdict, err error) {
	var total *int64
	if p.Total != "" {
		n, err := number("--total", p.Total)
		if err != nil {
			return v, err
		}
		total = &n
	}
	var reads []int
	r, who := check.Bank(func(yield func([]check.Balance) bool) {
		for i := range h {
			if h[i].Do != "read" {
				continue
			}
			var accounts []check.Balance
			if accounts, err = balances(h[i].Value); err != nil {
				err = fmt.Errorf("line %d: %w", h[i].Line, err)
				return
			}
			reads = append(reads, i)
			if !yield(accounts) {
				return
			}
		}
	}, total, p.Overdrafts)
	if err != nil {
		return v, err
	}
	if who >= 0 {
		who = reads[who]
	}
	if v = h.proven(r, who); v.Verdict != check.Valid {
		return v, nil
	}
	if !p.Linearizable {
		v.Detail += "; that is all that was judged: --linearizable also wants every read to have the transfers from before it"
		return v, nil
	}
	ordered, err := h.ledger(limit)
	if ordered.Verdict == check.Valid {
		ordered.Detail += "; " + v.Detail
	}
	return ordered, err
}

// unread stands for the statement that no read has given yet.
const unread = "?"

// ledger judges whether the transfers and reads are linearizable, whatever the accounts had at first.
func (h History) ledger(limit time.Duration) (v Verdict, err error) {
	ops := slices.DeleteFunc(slices.Clone(h), func(o Op) bool { return o.Failed || o.Do == "read" && o.Unknown })
	for i := range ops {
		o := &ops[i]
		if o.Unbegun {
			return v, fmt.Errorf("line %d: it is not known when this began, which --linearizable needs: expected an :invoke with the same :process before it", o.Line)
		}
		if o.Do == "read" {
			accounts, err := balances(o.Value)
			if err != nil {
				return v, fmt.Errorf("line %d: %w", o.Line, err)
			}
			has := map[string]int64{}
			for _, a := range accounts {
				has[a.Account] += a.Amount
			}
			o.Value = statement(has)
		} else if o.Value, err = formatTransfer(o.Value); err != nil {
			return v, fmt.Errorf("line %d: %w", o.Line, err)
		}
	}
	s := newSearch(slices.Clone(ops))
	s.bank, s.unread = true, s.id(value{noValue, unread})
	switch s.run(unread, limit) {
	case check.Invalid:
		at := s.proof()
		i := slices.IndexFunc(h, func(o Op) bool { return o.End == at && !o.Unknown })
		return Verdict{check.Invalid, fmt.Sprintf("not linearizable: %.200v contradicts what came before", h[i]), h.upTo(at)}, nil
	case check.Unknown:
		return Verdict{Detail: "no order was found within the limits of time and memory (1 GB), nor that there is none"}, nil
	}
	return Verdict{check.Valid, operations(len(ops)) + " linearizable", nil}, nil
}

// statement writes what accounts have, as one text for each state. Some stores delete an account that is empty.
func statement(has map[string]int64) string {
	var b strings.Builder
	for _, account := range slices.Sorted(maps.Keys(has)) {
		if has[account] != 0 {
			fmt.Fprintf(&b, "%q %d\n", account, has[account])
		}
	}
	return b.String()
}

// formatTransfer writes a transfer as what it adds to accounts.
func formatTransfer(value string) (string, error) {
	v, err := parseEDN(value)
	fields, _ := v.(ednMap)
	part := map[string]any{}
	for _, f := range fields {
		part[strings.TrimPrefix(plain(f.Key), ":")] = f.Value
	}
	amount, whole := part["amount"].(int64)
	if err != nil || !whole || part["from"] == nil || part["to"] == nil {
		return "", fmt.Errorf("a transfer of %.60q: expected {:from 0, :to 1, :amount 5}", value)
	}
	adds := map[string]int64{plain(part["from"]): -amount}
	adds[plain(part["to"])] += amount
	return statement(adds), nil
}

// transfer returns the statement after the additions.
func transfer(before, adds string) string {
	has := map[string]int64{}
	for _, text := range []string{before, adds} {
		for line := range strings.Lines(text) {
			var account string
			var amount int64
			if _, err := fmt.Sscanf(line, "%q %d", &account, &amount); err == nil { // statement wrote it
				has[account] += amount
			}
		}
	}
	return statement(has)
}

// balances returns what a read of a bank found.
func balances(value string) ([]check.Balance, error) {
	v, err := parseEDN(value)
	accounts, ok := v.(ednMap)
	if err != nil || !ok {
		return nil, fmt.Errorf("a read of %.40q: expected a map of accounts, such as {0 10, 1 90}", value)
	}
	all := make([]check.Balance, len(accounts))
	for i, a := range accounts {
		all[i].Account = plain(a.Key)
		switch n := a.Value.(type) {
		case int64:
			all[i].Amount = n
		case nil:
			all[i].None = true
		default:
			return nil, fmt.Errorf("account %s has %.40s: expected a whole number", all[i].Account, plain(a.Value))
		}
	}
	return all, nil
}
