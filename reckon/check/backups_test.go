package check

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestBackups(t *testing.T) {
	heal := func() history.Event { return history.NewVerified(0, history.EndHealed, "n2", "it has arrived") }
	whole, damaged := heal().WithBackup(false), heal().WithBackup(true)
	for name, tc := range map[string]struct {
		events []history.Event
		want   Verdict
	}{
		"another fault":  {[]history.Event{heal()}, Unknown},
		"whole":          {[]history.Event{heal(), whole}, Valid},
		"one is damaged": {[]history.Event{whole, damaged, whole}, Invalid},
	} {
		t.Run(name, func(t *testing.T) {
			got, applies := Backups(&history.History{Events: tc.events})
			if got.Verdict != tc.want || applies != (tc.want != Unknown) {
				t.Errorf("got %v (%s) and applies = %t, want %v", got.Verdict, got.Detail, applies, tc.want)
			}
		})
	}
}
