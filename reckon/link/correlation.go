package link

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Correlation has netem's correlation for each random part of a shape, from 0 to 1: the weight of the last random
// number in the next. As in the kernel, it also changes how often something happens; see Shape.Uncorrelated.
type Correlation struct {
	Jitter    float64 `json:"jitter,omitempty"`
	Loss      float64 `json:"loss,omitempty"`
	Duplicate float64 `json:"duplicate,omitempty"`
	Corrupt   float64 `json:"corrupt,omitempty"`
	Reorder   float64 `json:"reorder,omitempty"`
}

// A chance is a random impairment, such as loss, with its per-packet probability and its correlation.
type chance struct {
	name                     string
	probability, correlation *float64
}

// chances returns the shape's random impairments, as pointers into it.
func (s *Shape) chances() [4]chance {
	c := &s.Correlation
	return [...]chance{
		{"loss", &s.Loss, &c.Loss}, {"duplicate", &s.Duplicate, &c.Duplicate},
		{"corrupt", &s.Corrupt, &c.Corrupt}, {"reorder", &s.Reorder, &c.Reorder},
	}
}

// share returns the long-run share of packets that are affected.
func (c chance) share() float64 { return correlatedShare(*c.probability, *c.correlation) }

// Uncorrelated returns the shape without correlation that loses, duplicates, corrupts and reorders as many packets in
// the long run.
func (s Shape) Uncorrelated() Shape {
	for _, c := range s.chances() {
		*c.probability = c.share()
	}
	s.Correlation = Correlation{}
	return s
}

// combineChances sets the random impairments of sum to those of a path that applies both a and b. A path has only one
// correlation per impairment. So an impairment that is in both shapes becomes uncorrelated, with the same long-run
// rate.
func combineChances(sum *Shape, a, b Shape) {
	first := a.chances()
	second := b.chances()
	for i, c := range sum.chances() {
		x := first[i]
		y := second[i]
		inBoth := *x.probability != 0 && *y.probability != 0
		besideBurst := c.probability == &sum.Loss && sum.Burst != (Burst{})
		if inBoth || besideBurst {
			*c.probability = eitherProbability(x.share(), y.share())
		} else {
			*c.probability = eitherProbability(*x.probability, *y.probability)
			*c.correlation = max(*x.correlation, *y.correlation)
		}
	}
}

// validateCorrelation returns an error for a correlation that is out of range or has nothing to apply to.
func (s Shape) validateCorrelation() error {
	if err := validateProbability("correlation of jitter", s.Correlation.Jitter); err != nil {
		return err
	}
	if s.Correlation.Jitter != 0 && s.Jitter == 0 {
		return errors.New("correlation of jitter: needs a jitter")
	}
	if s.Correlation.Loss != 0 && s.Burst != (Burst{}) {
		return errors.New("correlation of loss: cannot be combined with bursts on the same path")
	}
	for _, c := range s.chances() {
		switch x := *c.correlation; {
		case !(x >= 0 && x < 1):
			return fmt.Errorf("correlation of %s %s: must be below 100%%, at which netem affects all packets or none",
				c.name, percent(x))
		case x != 0 && *c.probability == 0:
			return fmt.Errorf("correlation of %s: needs a %s above 0", c.name, c.name)
		}
	}
	return nil
}

// correlationNotes says what each correlation of the shape does, since few people expect it.
func (s Shape) correlationNotes() (all []string) {
	if c := s.Correlation.Jitter; c > 0 && c < 1 {
		all = append(all, "as in the kernel, a delay's correlation has next to no effect unless it is close to 100%")
	}
	for _, c := range s.chances() {
		if *c.correlation == 0 {
			continue
		}
		share := "less than 0.01%"
		if c.share() >= 1e-4 {
			share = fmt.Sprintf("about %.3g%%", 100*c.share())
		}
		all = append(all, fmt.Sprintf("as in the kernel, %s %s with a correlation of %s affects %s of the packets",
			c.name, percent(*c.probability), percent(*c.correlation), share))
	}
	return all
}

// correlationValue is a list of parts with percentages: "jitter:25,loss:50".
type correlationValue Correlation

var correlatedParts = []string{"jitter", "loss", "duplicate", "corrupt", "reorder"}

// fields returns the correlations in the order of correlatedParts.
func (v *correlationValue) fields() []*float64 {
	return []*float64{&v.Jitter, &v.Loss, &v.Duplicate, &v.Corrupt, &v.Reorder}
}

func (v *correlationValue) Type() string { return "part:percent,..." }

func (v *correlationValue) String() string {
	var all []string
	for i, c := range v.fields() {
		if *c != 0 {
			all = append(all, correlatedParts[i]+":"+inPercent(*c))
		}
	}
	return strings.Join(all, ",")
}

func (v *correlationValue) Set(s string) error {
	var parsed correlationValue
	for item := range strings.SplitSeq(s, ",") {
		part, number, _ := strings.Cut(strings.TrimSpace(item), ":")
		i := slices.Index(correlatedParts, part)
		share, ok := parsePercent(number)
		if i < 0 || !ok {
			return fmt.Errorf("want percentages such as jitter:25,loss:50, of %s", strings.Join(correlatedParts, ", "))
		}
		*parsed.fields()[i] = share
	}
	*v = parsed
	return nil
}

// parsePercent reads "25" or "25%" as 0.25.
func parsePercent(s string) (share float64, ok bool) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(s, "%"), 64)
	return x / 100, err == nil && x >= 0 && x <= 100
}
