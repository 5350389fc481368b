package matrix

import (
	"fmt"
	"math"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/results/judge/measure"
)

// former are the keys that limits had before any measure could have one, and what they stand for. Only a stored file
// may have them.
var former = map[string]string{
	"max_ttr_ms": "ttr <= %sms", "max_unavailability_ms": "outage of all clients <= %sms",
	"max_client_outage_ms": "client outage <= %sms", "max_endpoint_outage_ms": "member outage <= %sms",
	"max_degraded_ms":       "degraded <= %sms",
	"min_good_ratio_during": "good during >= %s", "min_ok_ratio": "acknowledged >= %s",
}

// A threshold is a limit on one number of a run. Of those on one measure that match a cell, all with the
// narrowest where apply. If several are the narrowest because they merely overlap, the last one's where decides.
type threshold struct {
	measure.Threshold
	where where
}

// key names what the threshold limits, and from which side.
func (t threshold) key() string { return fmt.Sprint(t.Measure.Name, " ", t.Below) }

// thresholds reads limits for all cells, or a list of limits, each with an optional where.
func (p *parser) thresholds(n *yaml.Node) (all []threshold) {
	p.refuseFormerNames(n, "thresholds")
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
func (p *parser) rules(n *yaml.Node) (all []threshold) {
	for _, text := range p.texts(n, "limits") {
		rule, err := measure.ParseThreshold(text)
		if err != nil {
			p.fail(n, "thresholds: %v", err)
		}
		all = append(all, threshold{rule, where{what: "thresholds", line: n.Line}})
	}
	return all
}

// limits reads one entry of thresholds.
func (p *parser) limits(n *yaml.Node) (all []threshold) {
	w := where{what: "thresholds", line: n.Line}
	keys := []string{"limits", "where"}
	if p.isStored {
		keys = append(keys, sortedKeys(former)...)
	}
	for _, e := range p.mapping(n, "thresholds", keys) {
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
		all = append(all, threshold{Threshold: rule})
	}
	if len(all) == 0 {
		p.fail(n, "thresholds: an entry needs limits, as in {limits: [\"ttr < 2s\"]}")
	}
	for i := range all {
		all[i].where = w
	}
	return all
}

// IsControl reports whether the cell has no fault, and has thresholds in a matrix with faults.
func (c *Cell) IsControl() bool {
	return c.Args.Fault == "none" && len(c.limits) > 0 && c.limits[0].Calm
}

// formerRule returns the threshold that an older key stands for.
func formerRule(key string, limit float64) string {
	return fmt.Sprintf(former[key], strconv.FormatFloat(limit, 'f', -1, 64))
}
