package report

import (
	_ "embed"
	"html/template"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

//go:embed app.html.tmpl
var appSource string

func init() { template.Must(reportTemplate.New("application").Parse(appSource)) }

// focusOnApplication words the page for a failure that is the application's. In a drill, the application's figure takes
// the place of the overview.
func (p *pageData) focusOnApplication(events []history.Event) {
	if len(p.Problems) > 0 && p.S.Verdict == results.StatusInvalid && !results.StoreViolated(p.S) {
		p.Meaning = "The application did not recover. No check of the store failed."
	}
	p.InDrill = slices.ContainsFunc(events, func(e history.Event) bool {
		return e.Kind == apprecord.Kind && e.Step == apprecord.Drilled
	})
	i := slices.IndexFunc(p.Timeline, func(f picture) bool { return f.Name == "application" })
	if p.InDrill && i >= 0 && p.Overview != nil {
		*p.Overview, p.Timeline[i] = p.Timeline[i], *p.Overview
	}
}
