package plot

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// note adds a warning to the caption, once.
func (s *sheet) note(sentence string) {
	if !slices.Contains(s.notes, sentence) {
		s.notes = append(s.notes, sentence)
	}
}

// warningNotes returns the notes as the terminal shows them. That runs were simulated is no warning.
func (s *sheet) warningNotes() (all []string) {
	for _, note := range s.notes {
		if !strings.HasPrefix(note, "Simulated") {
			note = strings.TrimLeft(strings.TrimPrefix(note, "Warning"), ",: ")
			all = append(all, strings.ToLower(note[:1])+strings.TrimSuffix(note[1:], "."))
		}
	}
	return all
}

// noticeLine returns the short line that stands for the notes in the picture and in the table, or "" without notes.
func (s *sheet) noticeLine() string {
	var parts []string
	switch simulated := len(runsWith(s.group.runs, compare.VersionAxis, results.Simulated)); {
	case simulated == 0:
	case simulated < len(s.group.runs):
		parts = append(parts, "Partly simulated.")
	default:
		parts = append(parts, "Simulated.")
	}
	if slices.ContainsFunc(s.group.runs, isInvalid) {
		parts = append(parts, "Invalid runs.")
	}
	if s.omitsUnmarked {
		parts = append(parts, omissionNotice)
	}
	if n := len(s.warningNotes()); n > 0 {
		parts = append(parts, human.CountOf(n, "warning")+" in the caption.")
	}
	return strings.Join(parts, " ")
}

func isInvalid(r compare.Run) bool { return r.Verdict == results.StatusInvalid }
