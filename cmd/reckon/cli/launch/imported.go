package launch

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// importVariable has a plan.Import as JSON.
const importVariable = "RECKON_IMPORT"

// PassImport has the runs that this process starts record the plan's configuration file. They get its flags and not
// the file itself, which may be a pipe or may change meanwhile.
func PassImport(p *plan.Plan) error {
	if p.Import == nil {
		return nil
	}
	text, err := json.Marshal(p.Import)
	if err != nil {
		return err
	}
	return os.Setenv(importVariable, string(text))
}

// inheritImport adds to the plan what the parent process gave to PassImport.
func inheritImport(p *plan.Plan) error {
	text := os.Getenv(importVariable)
	if text == "" {
		return nil
	}
	var imported plan.Import
	if err := json.Unmarshal([]byte(text), &imported); err != nil {
		return fmt.Errorf("%s: %w", importVariable, err)
	}
	p.SetImport(&imported)
	return nil
}
