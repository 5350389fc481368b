package figure

import (
	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

// appPanel has a lane for each instance of a user's application.
func (v *view) appPanel() *canvas.Panel {
	if v.s.App == nil {
		return nil
	}
	var names []string
	var lanes spanLanes
	leads := false
	for _, s := range v.s.App.Services {
		leads = leads || s.Leadership != nil
		for _, in := range s.Instances {
			names = append(names, instanceLabel(history.ParseInstance(in.Name)))
			lanes = append(lanes, appLane(in, v.s.App.Exits))
		}
	}
	legend := []canvas.Entry{{Text: "probe fails", Mark: canvas.MarkBlock, Color: canvas.Silver}}
	if leads {
		legend = append(legend, canvas.Entry{Text: "app leader", Mark: canvas.MarkBlock, Color: canvas.Blue})
	}
	if len(v.s.App.Exits) > 0 {
		legend = append(legend, canvas.Entry{Text: "exit", Mark: canvas.MarkBlock, Color: canvas.Vermilion})
	}
	p := v.lanePanel("app", names, lanes, legend)
	p.Height += vg.Length(len(names)) // as high as the lanes of nodes
	return p
}

func appLane(in results.AppInstance, exits []results.AppExit) spanLane {
	l := spanLane{name: in.Name, color: canvas.Silver}
	for _, t := range in.Failing {
		l.spans = append(l.spans, labelledSpan{from: t[0], to: t[1]})
	}
	for _, t := range in.Leading {
		l.over = append(l.over, labelledSpan{from: t[0], to: t[1]})
	}
	for _, e := range exits {
		if e.Instance == in.Name {
			l.marks = append(l.marks, max(0, e.At))
		}
	}
	return l
}

// instanceLabel returns the instance's host, after its service unless that has the default name.
func instanceLabel(in history.Instance) string {
	switch {
	case in.Host == "":
		return in.Program
	case in.Program == "app":
		return in.Host
	}
	return in.Program + " " + in.Host
}
