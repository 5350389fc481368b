package conditions

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/results"
)

// Earlier releases wrote the hashes of secrets into plan.json, and some of their digits into the notes and figures of a
// matrix. This file removes them from what is published.

// hashInNote matches a hash in a note of Mixed.
var hashInNote = regexp.MustCompile(`with SHA-256 ([0-9a-f]{8})\b`)

// RedactNotes returns a text about the runs in the directory, with only those hashes that their plans publish.
func RedactNotes(text []byte, runsDir string) []byte {
	public := sync.OnceValue(func() (plans [][]byte) {
		for _, path := range files.Glob(runsDir, "*") {
			if run, err := readPlan(path); err == nil {
				plan, _ := json.Marshal(OnlyInputs(run)) // it was read from JSON
				plans = append(plans, plan)
			}
		}
		return plans
	})
	return hashInNote.ReplaceAllFunc(text, func(match []byte) []byte {
		digits := hashInNote.FindSubmatch(match)[1]
		if slices.ContainsFunc(public(), func(plan []byte) bool { return bytes.Contains(plan, digits) }) {
			return match
		}
		return []byte("with one version")
	})
}

// RedactVersions returns what replaces the short hashes by which old figures named the versions of a private file. It
// returns nil if the runs in the directory had one version of each file.
func RedactVersions(runsDir string) *strings.Replacer {
	versions := map[string][]string{}
	for _, path := range files.Glob(runsDir, "*") {
		run, _ := readPlan(path) // no figure shows a run without a plan
		for name, sum := range run.Origin.Withheld {
			if sum != "" && !slices.Contains(versions[name], sum) {
				versions[name] = append(versions[name], sum)
			}
		}
	}
	maps.DeleteFunc(versions, func(_ string, sums []string) bool { return len(sums) < 2 })
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(versions)) {
		for i, sum := range versions[name] {
			pairs = append(pairs, fmt.Sprintf("%.3x", sha256.Sum256([]byte(sum))), fmt.Sprint("v", i+1))
		}
	}
	if pairs == nil {
		return nil
	}
	return strings.NewReplacer(pairs...)
}

// RedactPlan returns the text of the run's plan.json without the hashes of secrets.
func RedactPlan(text []byte, runDir string) ([]byte, error) {
	var keys map[string]json.RawMessage
	if err := json.Unmarshal(text, &keys); err != nil {
		return nil, err
	}
	run, err := readPlan(runDir)
	if err != nil {
		return nil, err
	}
	for _, sum := range run.Origin.Withheld {
		if sum != "" && bytes.Contains(keys["origin"], []byte(sum)) {
			keys["origin"], _ = json.Marshal(run.Origin) // it was read from JSON
			text, err = json.MarshalIndent(keys, "", "  ")
			return append(text, '\n'), err
		}
	}
	return text, nil
}

// CopyWithheld completes the copy of a run: it gets its secrets and their hashes in its private file, and nowhere else.
func CopyWithheld(to, from string) error {
	run, err := readPlan(from)
	if err != nil {
		return nil // a run may have crashed before it wrote its plan
	}
	path := filepath.Join(to, results.PlanName)
	text, err := results.ReadRegular(path)
	if err == nil {
		text, err = RedactPlan(text, from)
	}
	if err == nil {
		err = results.WritePrivate(to, run.Origin.Withheld, results.ReadSecrets(from))
	}
	if err != nil {
		return err
	}
	return results.WriteFile(path, text)
}

func readPlan(path string) (results.PlanFile, error) {
	dir, err := results.Open(path)
	if err != nil {
		return results.PlanFile{}, err
	}
	return dir.ReadPlan()
}
