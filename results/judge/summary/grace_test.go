package summary

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestOnlyKillsAfterAShortenedGraceAreNoted(t *testing.T) {
	short := Planned{ShortGrace: 500 * time.Millisecond}
	gone := func(injection int, node string) history.Event {
		return history.NewVerified(injection, history.EndInjected, node, "it is gone")
	}
	notes := shortGraceNotes([]Planned{short, short, {}, short}, []history.Event{
		gone(0, "n1").AsKilled(), gone(1, "n2"), gone(2, "n3").AsKilled(), gone(3, "n1").AsKilled(),
		gone(4, "n4").AsKilled(), // the plan lacks it
	})
	if assert.Len(t, notes, 1, "expected one about n1") {
		assert.True(t, strings.HasPrefix(notes[0], "n1 got SIGKILL 500ms"),
			"the notes are %q, expected one about n1", notes)
		assert.Contains(t, notes[0], "--duration", "expected one about n1")
	}
}
