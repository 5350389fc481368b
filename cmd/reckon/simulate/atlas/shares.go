package atlas

import (
	"fmt"
	"image/color"

	"gonum.org/v1/plot"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// shares draws what became of the cells by how many of their one-way connections work.
func shares(s Study, done map[run]outcome) ([]byte, error) {
	all := s.Nodes * (s.Nodes - 1)
	chart := canvas.Chart{
		Name: "atlas", Title: fmt.Sprintf("Service by the number of connections that work, of %d between %d members", all, s.Nodes),
		Caption: "Shares of the connectivity graphs and places of the leader with so many one-way connections.",
	}
	for _, preVote := range []bool{true, false} {
		tallies := make([]tally, all+1)
		for r, o := range done {
			if r.PreVote == preVote {
				tallies[r.Graph.Connections()].add(o)
			}
		}
		p := canvas.NewPlot()
		canvas.LinearAxis(&p.X, -0.5, float64(all)+0.5, 5)
		canvas.LinearAxis(&p.Y, 0, 1, 4)
		legend := stack(p, tallies)
		panel := canvas.ChartPanel{Plot: p, Y: "with pre-vote", Height: 105}
		if !preVote {
			panel.Y = "without pre-vote"
			p.X.Label.Text = fmt.Sprintf("one-way connections that work, of %d", all)
			panel.Height += 12
		} else {
			panel.Legend = legend
		}
		chart.Panels = append(chart.Panels, panel)
	}
	return chart.Draw("svg")
}

// late is when service that comes back comes back late: more than two elections after the cut.
const late = 5 * electionTimeout

// stack adds the shares of each outcome to the plot, one upon the other.
func stack(p *plot.Plot, tallies []tally) (legend []canvas.Key) {
	kinds := []struct {
		text  string
		color color.Color
		count func(*tally) int
	}{
		{"goes on", canvas.Green, func(t *tally) int { return t.Stays }},
		{fmt.Sprintf("back within %.0f s", late.Seconds()), canvas.Sky, func(t *tally) int { return t.within(late) }},
		{"back later", canvas.Orange, func(t *tally) int { return len(t.Again) - t.within(late) }},
		{"down", canvas.Grey, func(t *tally) int { return t.Never }},
	}
	low := canvas.Series{From: -0.5, Width: 1, Values: make([]float64, len(tallies))}
	for _, k := range kinds {
		high := canvas.Series{From: -0.5, Width: 1, Values: make([]float64, len(tallies))}
		for i := range tallies {
			high.Values[i] = low.Values[i] + float64(k.count(&tallies[i]))/float64(max(1, tallies[i].Runs))
		}
		p.Add(canvas.Area{Low: low, High: high, Color: canvas.Mix(k.color, 0.75)})
		legend = append(legend, canvas.Key{Text: k.text, Color: canvas.Mix(k.color, 0.75), Block: true})
		low = high
	}
	return legend
}
