package matrix

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/internal/plotspec"
	"github.com/reckon-bench/reckon/internal/result/limitwarning"
	"github.com/reckon-bench/reckon/results/measure"
)

// former are the keys that limits had before any measure could have one, and what they stand for.
var former = map[string]string{
	"max_ttr_ms": "ttr <= %sms", "max_unavailability_ms": "outage <= %sms", "max_client_outage_ms": "client outage <= %sms",
	"max_endpoint_outage_ms": "member outage <= %sms", "max_degraded_ms": "degraded <= %sms",
	"min_good_ratio_during": "good during >= %s", "min_ok_ratio": "acknowledged >= %s",
}

// A Threshold is a limit on one number of a run. Of several for one measure the last that matches a
// cell applies, so that a rule comes first and its exceptions after it.
type Threshold struct {
	measure.Threshold
	where where
}

// key names what the threshold limits, and from which side.
func (t Threshold) key() string { return fmt.Sprint(t.Measure.Name, " ", t.Below) }

// thresholds reads limits for all cells, or a list of limits, each with an optional where.
func (p *parser) thresholds(n *yaml.Node) (all []Threshold) {
	if n.Kind == yaml.MappingNode {
		return p.limits(n)
	}
	for _, c := range p.list(n, "thresholds") {
		if c.Kind == yaml.ScalarNode { // "ttr < 2s"
			all = append(all, p.rules(c)...)
			continue
		}
		all = append(all, p.limits(c)...)
	}
	return all
}

// rules reads a limit on any measure, or a list of them.
func (p *parser) rules(n *yaml.Node) (all []Threshold) {
	for _, text := range p.texts(n, "limits") {
		rule, err := measure.ParseThreshold(text)
		if err != nil {
			p.fail(n, "thresholds: %v", err)
		}
		all = append(all, Threshold{rule, where{what: "thresholds", line: n.Line}})
	}
	return all
}

// limits reads one entry of thresholds.
func (p *parser) limits(n *yaml.Node) (all []Threshold) {
	w := where{what: "thresholds", line: n.Line}
	for _, e := range p.mapping(n, "thresholds", append(sortedKeys(former), "where", "limits")) {
		if e.key == "where" {
			w = p.where(e.value, "thresholds")
			continue
		}
		if e.key == "limits" {
			all = append(all, p.rules(e.value)...)
			continue
		}
		text := p.text(e.value, e.key)
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsInf(x, 0) || !(x >= 0) {
			p.fail(e.value, "thresholds: %s %s: want a number of at least 0", e.key, e.value.Value)
			return nil
		}
		rule, err := measure.ParseThreshold(formerRule(e.key, x))
		if err != nil { // it is no limit that the measure can have
			p.fail(e.value, "thresholds: %s %s: a ratio is from 0 to 1", e.key, e.value.Value)
		}
		rule.Text = e.key + " " + text
		all = append(all, Threshold{Threshold: rule})
	}
	if len(all) == 0 {
		p.fail(n, "thresholds: an entry needs limits, as in {limits: [\"ttr < 2s\"]}")
	}
	for i := range all {
		all[i].where = w
	}
	return all
}

// limits returns the thresholds that apply to the cell, in order of measure.
func (f *File) limits(c *Cell) []measure.Threshold {
	last := map[string]Threshold{}
	for _, t := range f.thresholds {
		if t.where.matches(c) {
			last[t.key()] = t
		}
	}
	var out []measure.Threshold
	for _, m := range sortedKeys(last) {
		out = append(out, last[m].Threshold)
	}
	return out
}

// overriddenThresholds returns a warning for each threshold that later ones replace in all its cells.
func (f *File) overriddenThresholds(cells []*Cell) (warnings []string) {
	for _, t := range f.thresholds {
		if !slices.ContainsFunc(cells, t.where.matches) || slices.ContainsFunc(cells, t.appliesTo) {
			continue
		}
		advice := "move it below the others"
		if len(t.where.terms) == 0 { // it would then replace them
			advice = "keep only one limit on " + t.Measure.Title()
		}
		warnings = append(warnings, fmt.Sprintf("threshold %q on line %d applies to no cell, as the last limit "+
			"on a measure wins; %s", t.Text, t.where.line, advice))
	}
	return warnings
}

// appliesTo reports whether the threshold selects the cell, and no other limit replaces it there.
func (t Threshold) appliesTo(c *Cell) bool {
	isSame := func(limit measure.Threshold) bool { return limit.Text == t.Text }
	return t.where.matches(c) && slices.ContainsFunc(c.limits, isSame)
}

// thresholdWarnings returns the ways in which the planned cells' thresholds may not mean what they seem to, each once.
func thresholdWarnings(cells []*Cell) (all []string) {
	for _, c := range cells {
		all = append(all, limitwarning.All(c.limits, c.plan)...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// thresholdsWithoutFault returns a warning for each threshold on the effects of a fault that applies only to cells
// without one. Such a cell is a control, and meets any limit on a phase that it lacks.
func (f *File) thresholdsWithoutFault(cells []*Cell) (warnings []string) {
	for _, t := range f.thresholds {
		whole, isOfPhase := plotspec.WholeRun(t.Measure, "none")
		if !isOfPhase && !slices.Contains([]string{"ttr", "after heal", "rejoin"}, t.Measure.Called()) {
			continue
		}
		hasLimitAndFault := func(c *Cell) bool { return c.Words.Fault != "none" && t.appliesTo(c) }
		if !slices.ContainsFunc(cells, t.appliesTo) || slices.ContainsFunc(cells, hasLimitAndFault) {
			continue
		}
		text := fmt.Sprintf("threshold %q on line %d limits nothing, as none of its runs has a fault",
			t.Text, t.where.line)
		if isOfPhase {
			text += "; for the whole run, limit " + whole.Called()
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// ThresholdArguments returns the cell's thresholds as flags of its run.
func (c *Cell) ThresholdArguments() (args []string) {
	for _, t := range c.limits {
		rule := t.Text
		if key, value, _ := strings.Cut(rule, " "); former[key] != "" {
			limit, _ := strconv.ParseFloat(value, 64) // it was parsed with the file
			rule = formerRule(key, limit)
		}
		args = append(args, "--threshold="+rule)
	}
	return args
}

// IsControl reports whether the cell has no fault, and has thresholds in a matrix with faults.
func (c *Cell) IsControl() bool {
	return c.Words.Fault == "none" && len(c.limits) > 0 && c.limits[0].Calm
}

// formerRule returns the threshold that an older key stands for.
func formerRule(key string, limit float64) string {
	return fmt.Sprintf(former[key], strconv.FormatFloat(limit, 'f', -1, 64))
}
