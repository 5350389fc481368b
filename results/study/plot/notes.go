package plot

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// remarks are the sentences that go with a figure.
type remarks struct {
	explanations []string // for the caption
	notes        []string // for the caption, and a reader must not miss them, so the picture points to them
	warnings     []string
}

// explain adds a sentence to the caption, once.
func (r *remarks) explain(sentence string) {
	if !slices.Contains(r.explanations, sentence) {
		r.explanations = append(r.explanations, sentence)
	}
}

// note adds a warning to the caption, once.
func (r *remarks) note(sentence string) {
	if !slices.Contains(r.notes, sentence) {
		r.notes = append(r.notes, sentence)
	}
}

// warningNotes returns the notes as the terminal shows them. That runs were simulated is no warning.
func (fr *frame) warningNotes() (all []string) {
	for _, note := range fr.notes {
		if !strings.HasPrefix(note, "Simulated") {
			note = strings.TrimLeft(strings.TrimPrefix(note, "Warning"), ",: ")
			all = append(all, strings.ToLower(note[:1])+strings.TrimSuffix(note[1:], "."))
		}
	}
	return all
}

// noticeLine returns the short line that stands for the notes in the picture and in the table, or "" without notes.
func (fr *frame) noticeLine() string {
	var parts []string
	switch simulated := len(runsWith(fr.group.runs, compare.VersionAxis, results.Simulated)); {
	case simulated == 0:
	case simulated < len(fr.group.runs):
		parts = append(parts, "Partly simulated.")
	default:
		parts = append(parts, "Simulated.")
	}
	if slices.ContainsFunc(fr.group.runs, isInvalid) {
		parts = append(parts, "Invalid runs.")
	}
	if fr.omitsUnmarked {
		parts = append(parts, omissionNotice)
	}
	if n := len(fr.warningNotes()); n > 0 {
		parts = append(parts, human.CountOf(n, "warning")+" in the caption.")
	}
	return strings.Join(parts, " ")
}

func isInvalid(r compare.Run) bool { return r.Verdict == results.StatusInvalid }
