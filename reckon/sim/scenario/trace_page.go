package scenario

import (
	"bytes"
	"fmt"
	"html/template"
	"time"

	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// page is the report of a scenario.
var page = template.Must(template.New("").Parse(`<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><title>{{.Title}}</title>
<style>body{font:15px/1.5 sans-serif;max-width:72em;margin:2em auto;padding:0 1em}pre{background:#f5f5f5;padding:1em;overflow:auto}.wide{overflow:auto}</style>
<h1>{{.Title}}</h1>
<p>{{.Failure}}</p>
<p>Simulate it again: <code>reckon simulate scenario {{.File}}</code>, and look into it with <code>--break-at invalid</code>.</p>
<h2>Messages and events</h2>
<p>Time runs downwards, and not to scale. Heartbeats are left out. Dashed arrows were lost.</p>
<div class="wide">{{.Drawing}}</div>
<h2>The scenario</h2>
<pre>{{.Scenario}}</pre>
</html>
`))

// drawn is how many messages a page shows.
const drawn = 60

// Page returns the trace as a page of HTML, with its drawing and the scenario that led to it: the text
// of a file of that name; and the drawing by itself.
func (t *Trace) Page(scenario []byte, file string) (text, drawing []byte, err error) {
	failure, _ := t.world.Loop.Failure().(*world.Failure)
	t.finish(failure)
	start, loaded := t.world.History.PhaseStart("load")
	end, drained := t.world.History.PhaseStart("drain")
	if !drained {
		end = t.world.Loop.Now()
	}
	title := "A simulated scenario"
	says := "Everything held."
	if failure != nil {
		title = "Violated: " + failure.Name
		says = fmt.Sprintf("%s, at event %d, after %v.", failure.Detail, failure.Step, failure.At.Round(time.Microsecond))
		if loaded {
			says = fmt.Sprintf("%s, at event %d, %v into the load.", failure.Detail, failure.Step, (failure.At - start).Round(time.Microsecond))
		}
	}
	drawing = t.Draw(drawn, start, end)
	var b bytes.Buffer
	err = page.Execute(&b, map[string]any{
		"Title": title, "Failure": says, "File": file, "Scenario": string(scenario),
		"Drawing": template.HTML(drawing), // its texts are escaped
	})
	return b.Bytes(), drawing, err
}
