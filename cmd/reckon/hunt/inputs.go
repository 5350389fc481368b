package hunt

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// inputsName is the file that records what a hunt's runs are made with, and since when. Valid runs leave no plan.
const inputsName = "inputs.json"

// openInputs records what the coming runs are made with. If the earlier ones had something else, it sets them aside.
func (l *huntLog) openInputs(run results.PlanFile) error {
	l.madeWith = run
	then := l.readInputs()
	now := conditions.InputSums{}
	seeds, err := os.Stat(filepath.Join(l.dir, seedsName))
	hasBegun := err == nil
	if hasBegun {
		then.Args = run.Args // earlier releases did not record them
	}
	if changed := strings.Join(now.Stale(then), ", "); changed != "" {
		runs, _ := fs.Glob(os.DirFS(l.dir), "seed-*") // the pattern is well-formed
		if err := launch.SetAside(l.dir, changed, "all seeds", append(runs, traitsName, seedsName)); err != nil {
			return err
		}
		return cli.HarnessError(l.saveInputs(plan.Origin{}))
	}
	if hasBegun {
		l.madeWith.Started = cmp.Or(then.Started, seeds.ModTime()) // earlier releases recorded no time
	}
	conditions.NoteUnchecked(os.Stderr, now.Unchecked(then), conditions.NewDirectoryAdvice)
	return cli.HarnessError(l.saveInputs(then.Origin))
}

// readInputs returns what saveInputs wrote. What is not recorded is no change, so it ignores errors.
func (l *huntLog) readInputs() (then results.PlanFile) {
	text, _ := results.ReadRegular(filepath.Join(l.dir, inputsName))
	_ = json.Unmarshal(text, &then)
	o := &then.Origin
	if o.Withheld == nil { // 11a30fc6 did not say which inputs may hold secrets
		o.Inputs, o.Withheld = nil, o.Inputs
	}
	text, _ = results.ReadRegular(filepath.Join(l.dir, plan.PrivateFile))
	o.Withheld.Fill(text)
	return then
}

// addInputs records the files of the finished run in the directory. Only a run can tell inputs from logs.
func (l *huntLog) addInputs(path string) error {
	var run results.PlanFile
	if dir, err := results.Open(path); err == nil {
		run, _ = dir.ReadPlan() // what is not recorded is no change
	}
	return l.saveInputs(run.Origin)
}

// saveInputs writes the file, with more inputs. An input keeps its first hash, so an edit during the hunt is a change.
func (l *huntLog) saveInputs(more plan.Origin) error {
	l.madeWith.Origin = conditions.JoinInputs(l.madeWith.Origin, more)
	if err := results.WritePrivate(l.dir, l.madeWith.Origin.Withheld, l.madeWith.Secrets); err != nil {
		return err
	}
	text, err := json.Marshal(l.madeWith)
	if err != nil {
		return err
	}
	return results.WriteFile(filepath.Join(l.dir, inputsName), text)
}
