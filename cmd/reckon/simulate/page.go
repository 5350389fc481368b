package simulate

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/reckon/sim/scenario"
)

// report plays the scenario once more, and leaves it in the directory with its report.
func report(dir string, s scenario.Scenario) error {
	w, err := s.World()
	if err != nil {
		return err
	}
	defer w.Close()
	t := scenario.TraceOf(w)
	_ = s.Play(w) // what it found is in the trace
	text := s.Encode()
	page, drawing, err := t.Page(text, scenarioFile)
	for name, content := range map[string][]byte{scenarioFile: text, "report.html": page, "messages.svg": drawing} {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), content, 0o666))
	}
	return err
}
