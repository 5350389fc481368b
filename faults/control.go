package faults

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// controlInjections returns the injections of a fault of size 0, which is the control of a sweep. The run has the
// fault's phases and disks, but nothing is done to the cluster.
func controlInjections(from, to time.Duration) []reckon.Strike {
	mark := func(ctx context.Context, _ reckon.Cluster) (reckon.Injection, error) {
		in, err := inject(ctx, "nothing injected")
		in.Control = true
		return in, err
	}
	return []reckon.Strike{{From: from, To: to, Name: "inject nothing, as a control", Inject: mark}}
}

// A sizedFault has a size that a sweep can vary.
type sizedFault interface {
	// hasExtremeSize reports whether its size is 0, or its loss 100%. churn and random do not draw it then, because
	// stored runs must keep their draws.
	hasExtremeSize() bool
}

var _ = []sizedFault{(*configuredLinkFault)(nil), (*diskFault)(nil), (*powerCut)(nil)}

// optionalCount is the value of a flag that counts injections. It prints as empty until it is given.
type optionalCount struct {
	n, limit int
	given    bool
}

func (c *optionalCount) isControl() bool { return c.given && c.n == 0 }

func (*optionalCount) Type() string { return "int" }

func (c *optionalCount) String() string {
	if !c.given {
		return ""
	}
	return strconv.Itoa(c.n)
}

func (c *optionalCount) Set(s string) error {
	n, err := strconv.Atoi(s)
	if err != nil || n < 0 || n > c.limit {
		return fmt.Errorf("want a whole number from 0 to %d", c.limit)
	}
	c.n = n
	c.given = true
	return nil
}
