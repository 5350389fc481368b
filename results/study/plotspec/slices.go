package plotspec

import (
	"errors"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// IsSliceAxis reports whether the axis divides the operations of each run: by region, client or node.
func IsSliceAxis(axis string) bool { return slices.Contains(measure.SliceLabels(), axis) }

// SliceAxis returns the label by which the figure divides the operations of each run, or "".
func (s Spec) SliceAxis() results.SliceLabel {
	for _, axis := range []string{s.X, s.Color, s.Columns} {
		if IsSliceAxis(axis) {
			return results.SliceLabel(axis)
		}
	}
	return ""
}

// SliceLabels returns the labels of the slices that the figures need.
func SliceLabels(figures ...Spec) (all []results.SliceLabel) {
	for _, s := range figures {
		if all = append(all, s.SliceAxis()); s.SliceAxis() == results.ByNode {
			all = append(all, results.ByRole) // it may name nodes by their roles
		}
		for _, m := range s.Measures() {
			all = append(all, m.Selector().Label)
		}
	}
	return all
}

// Measures returns the measures of the panels, and the one on x if there is one.
func (s Spec) Measures() (all []measure.Measure) {
	for _, p := range s.Panels {
		all = append(all, p.Measures...)
	}
	if m, err := measure.Find(s.X); err == nil {
		all = append(all, m)
	}
	return all
}

// CheckSlices returns an error if the figure needs a region, client or node that is not among the names.
func (s Spec) CheckSlices(names measure.SliceNames) error {
	needsOperations := !s.WithNodePanels().HasNodePanel()
	if label := string(s.SliceAxis()); label != "" && len(names[label]) == 0 && needsOperations {
		return fmt.Errorf("no run has operations by %s; only the topology wan has regions", label)
	}
	return names.Check(s.Measures()...)
}

func (s Spec) checkSliceAxis() error {
	label := s.SliceAxis()
	isOther := func(axis string) bool { return IsSliceAxis(axis) && axis != string(label) }
	switch {
	case label == "":
		return nil
	case isOther(s.Color) || isOther(s.Columns):
		return errors.New("a figure can use only one of region, client and node")
	case s.Has(Traffic) || s.Has(Verification):
		return fmt.Errorf("traffic and verification panels cannot be divided by %s", label)
	case s.HasNodePanel() && label != results.ByNode:
		return fmt.Errorf("the metrics of nodes cannot be divided by %s, only by node", label)
	case s.HasNodePanel() && slices.ContainsFunc(s.Panels, func(p Panel) bool { return !p.CanShowTime() }):
		return errors.New("beside the metrics of each node, all panels must have time on x")
	}
	for _, m := range s.Measures() {
		if _, err := m.Select(measure.Selector{Label: label}); err != nil {
			return err
		}
	}
	return nil
}
