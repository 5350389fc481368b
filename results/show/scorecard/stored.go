package scorecard

import (
	"bytes"
	_ "embed"
	"html/template"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
)

//go:embed stored.html.tmpl
var scorecardSource string

var scorecardTemplate = template.Must(template.New("scorecard").Funcs(canvas.PageFunctions).Parse(scorecardSource))

// WriteStored writes a placeholder that shows the stored result, for a run that cannot be drawn. A run that has a
// report keeps it.
func WriteStored(dir *results.Dir) error {
	if !LacksReport(dir.Path()) {
		return nil
	}
	s, err := dir.ReadSummary()
	if err != nil {
		return err
	}
	plan, err := dir.ReadPlan()
	if err != nil {
		return err
	}
	b := bytes.NewBufferString(placeholderMarker) // a template would drop the comment
	err = scorecardTemplate.Execute(b, struct {
		Card
		Title    string
		Seed     uint64
		InMatrix bool
	}{Of(s), "reckon " + strings.Join(s.Args, " "), s.Seed, plan.Origin.Cell})
	if err != nil {
		return err
	}
	return dir.WriteFile(results.ReportFile, b.Bytes())
}
