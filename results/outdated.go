package results

import "strings"

// OutdatedFile marks a run that its matrix keeps only for its violation, because the same command is another experiment
// today. It has one line, which says what has changed.
const OutdatedFile = "outdated.txt"

// Outdated returns the line of the run's OutdatedFile, or "" if its numbers count.
func (d *Dir) Outdated() string {
	text, _ := ReadRegular(d.Path(OutdatedFile)) // few runs have one
	return strings.TrimSpace(string(text))
}
