package world

import (
	"errors"
	"fmt"
	"strconv"
	"time"
)

// none is the parse function of a hook without arguments.
func none(do act) func([]string) (act, error) {
	return func(args []string) (act, error) {
		if len(args) > 0 {
			return nil, errors.New("it takes no argument")
		}
		return do, nil
	}
}

// number is the parse function of a hook with one number from lo to hi.
func number(lo, hi float64, do func(float64) act) func([]string) (act, error) {
	return one(func(s string) (act, error) {
		x, err := strconv.ParseFloat(s, 64)
		if err != nil || !(x >= lo && x <= hi) {
			return nil, fmt.Errorf("%s: must be a number from %v to %v", s, lo, hi)
		}
		return do(x), nil
	})
}

// whole is the parse function of a hook with one whole number from lo up.
func whole(lo int, do func(int) act) func([]string) (act, error) {
	return one(func(s string) (act, error) {
		n, err := strconv.Atoi(s)
		if err != nil || n < lo {
			return nil, fmt.Errorf("%s: must be a whole number from %d up", s, lo)
		}
		return do(n), nil
	})
}

// length is the parse function of a hook with one length of time, which may be negative.
func length(do func(time.Duration) act) func([]string) (act, error) {
	return one(func(s string) (act, error) {
		d, err := time.ParseDuration(s)
		if err != nil {
			return nil, fmt.Errorf("%s: must be a time such as 1m or -300ms", s)
		}
		return do(d), nil
	})
}

// one is the parse function of a hook with one argument.
func one(read func(string) (act, error)) func([]string) (act, error) {
	return func(args []string) (act, error) {
		if len(args) != 1 {
			return nil, fmt.Errorf("%d arguments, and it takes one", len(args))
		}
		return read(args[0])
	}
}
