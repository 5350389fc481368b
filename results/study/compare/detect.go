package compare

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// A Change is the largest regression that may go undetected. It is either a duration, for measures of time, or a
// fraction of A's median, for any measure.
type Change struct {
	ms    float64
	share float64
}

// ParseChange reads a change: "20ms" or "5%".
func ParseChange(text string) (c Change, err error) {
	if share, ok := strings.CutSuffix(text, "%"); ok {
		c.share, err = strconv.ParseFloat(strings.TrimSpace(share), 64)
		c.share /= 100
	} else {
		var d time.Duration
		d, err = time.ParseDuration(text)
		c.ms = float64(d) / 1e6
	}
	if most := max(c.ms, c.share); err != nil || !(most > 0) || math.IsInf(most, 0) {
		return c, fmt.Errorf("%q: want a duration or a share, as in 20ms or 5%%", text)
	}
	return c, nil
}

// inUnitOf returns the change in the unit of the result's measure. ok is false if the change does not apply to it.
func (c Change) inUnitOf(r *Result) (change float64, ok bool) {
	if c.share > 0 {
		return c.share * math.Abs(float64(r.A.Median)), r.A.Median.Finite()
	}
	return c.ms, r.Unit == "ms"
}

// ExplainLowPower explains why a regression of the given size may have been missed in a primary measure without a significant
// difference. It returns "" if no such regression would have been missed.
func (c *Comparison) ExplainLowPower(change Change) string {
	asked := 0
	for _, cell := range c.Cells {
		for _, r := range cell.Results {
			least, ok := change.inUnitOf(r)
			if r.Family != Primary || r.A.N == 0 || r.B.N == 0 || !ok {
				continue
			}
			asked++
			if r.Differs {
				continue
			}
			name := strings.TrimSpace(cell.Title() + " " + r.Title())
			if r.detectsShift(least, c) {
				// The power is that for a shift of all runs. A regression of some runs is harder to detect.
				if shift := float64(r.Shift); r.of.Worse(shift) && math.Abs(shift) > least {
					return fmt.Sprintf("%s: it looks worse by %s, which is not significant with these runs",
						name, human.In(r.Unit, math.Abs(shift)))
				}
				continue
			}
			if !r.Detectable.Finite() {
				return fmt.Sprintf("%s: %s", name, r.detectableText(c))
			}
			return fmt.Sprintf("%s: only a difference of %s would have been found in four of five such comparisons, and %s is asked for",
				name, human.In(r.Unit, float64(r.Detectable)), human.In(r.Unit, least))
		}
	}
	if asked == 0 {
		return "no primary measure has a value on both sides that such a change can be held against"
	}
	return ""
}

// detectsShift reports whether the comparison has 80 % power to detect the shift. If no value varies, any shift is
// detected, given enough runs.
func (r *Result) detectsShift(shift float64, c *Comparison) bool {
	if allEqual(r.Values[0]) && allEqual(r.Values[1]) {
		return r.A.Never+r.B.Never == 0 && canBeSignificant(r.A.N, r.B.N, c.Families[r.Family])
	}
	return r.Detectable.Finite() && float64(r.Detectable) <= shift
}
