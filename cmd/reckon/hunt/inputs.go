package hunt

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/internal/command/exit"
	"github.com/reckon-bench/reckon/internal/command/launch"
	"github.com/reckon-bench/reckon/internal/result/inputs"
	"github.com/reckon-bench/reckon/results"
)

// inputsName is the file that records what a hunt's runs are made with, and since when. Valid runs leave no plan.
const inputsName = "inputs.json"

// openInputs records what the coming runs are made with. If the earlier ones had something else, it sets them aside.
func (c *huntLog) openInputs(run results.PlanFile) error {
	c.madeWith = run
	var then results.PlanFile
	text, _ := results.ReadRegular(filepath.Join(c.dir, inputsName))
	_ = json.Unmarshal(text, &then) // what is not recorded is no change
	if changed := strings.Join(inputs.Sums{}.Stale(then), ", "); changed != "" {
		runs, _ := fs.Glob(os.DirFS(c.dir), "seed-*") // the pattern is well-formed
		if err := launch.SetAside(c.dir, changed, "all seeds", append(runs, traitsName, seedsName)); err != nil {
			return err
		}
		return exit.Harness(c.saveInputs(nil))
	}
	if seeds, err := os.Stat(filepath.Join(c.dir, seedsName)); err == nil {
		c.madeWith.Started = cmp.Or(then.Started, seeds.ModTime()) // earlier releases recorded no time
	}
	return exit.Harness(c.saveInputs(then.Origin.Inputs))
}

// addInputs records the files of the finished run in the directory. Only a run can tell inputs from logs.
func (c *huntLog) addInputs(path string) error {
	var run results.PlanFile
	if dir, err := results.Open(path); err == nil {
		run, _ = dir.ReadPlan() // what is not recorded is no change
	}
	return c.saveInputs(run.Origin.Inputs)
}

// saveInputs writes the file, with more inputs. An input keeps its first hash, so an edit during the hunt is a change.
func (c *huntLog) saveInputs(more inputs.Sums) error {
	all := inputs.Sums{}
	maps.Copy(all, more)
	maps.Copy(all, c.madeWith.Origin.Inputs)
	c.madeWith.Origin.Inputs = all
	text, err := json.Marshal(c.madeWith)
	if err != nil {
		return err
	}
	return results.WriteFile(filepath.Join(c.dir, inputsName), text)
}
