package summary

import (
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestOnlyKillsAfterAShortenedGraceAreNoted(t *testing.T) {
	notes := shortenedGraceNotes([]results.Strike{
		{Name: "terminate n1 (SIGKILL after 500ms)", Seen: []string{"process 7 of n1 is gone (signal: killed)"}},
		{Name: "terminate n2 (SIGKILL after 500ms)", Seen: []string{"process 8 of n2 is gone (signal: terminated)"}},
		{Name: "kill n3", Seen: []string{"process 9 of n3 is gone (signal: killed)"}},
	})
	if len(notes) != 1 || !strings.HasPrefix(notes[0], "n1 got SIGKILL 500ms") ||
		!strings.Contains(notes[0], "--duration") {
		t.Errorf("the notes are %q, expected one about n1", notes)
	}
}
