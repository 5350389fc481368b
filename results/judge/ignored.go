package judge

import (
	"bufio"
	"slices"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// maxStartLines is how many lines of a member's log are searched for startup messages.
const maxStartLines = 1000

// ignoredConfigNotes returns a note for each setting that a member ignored, according to its startup log. The run then
// differs from what its flags say. Missing logs are skipped.
func ignoredConfigNotes(dir *results.Dir, p *plan.Plan) (notes []string) {
	s, ok := p.System.(admin.StartupLogReader)
	if !ok {
		return nil
	}
	for _, m := range p.Members {
		f, err := results.OpenRegular(dir.Path(results.LogsDir, m.Name+".log"))
		if err != nil {
			continue
		}
		lines := bufio.NewScanner(f)
		for n := 0; n < maxStartLines && lines.Scan(); n++ {
			what, last := s.Ignored(lines.Bytes())
			if last {
				break
			}
			if what != "" && !slices.Contains(notes, what) {
				notes = append(notes, what)
			}
		}
		f.Close()
	}
	return notes
}
