package judge

import (
	"errors"
	"io/fs"
	"os"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// answerChecks returns the checks of what the store told its clients other than the load. It leaves out those that do
// not apply to the record.
func (r *record) answerChecks() (all []check.Result) {
	if result, violated := answers.CheckCollection(r.History.Events); violated {
		all = append(all, result)
	}
	if result, applies := check.Members(r.History, r.Plan.Setting.Nodes); applies {
		all = append(all, result)
	}
	all = append(all, r.dataChecks()...)
	if result, applies := r.checkWorkerAnswers(); applies {
		// The check compares the answers with the change log.
		if result.Verdict == check.Invalid && validity.SplicedLog(r.Plan, r.History) {
			result = splicedResult(result)
		}
		all = append(all, result)
	}
	if r.Plan.Setting.HasAPI {
		all = append(all, r.checkAPI())
	}
	return all
}

// dataChecks returns the checks of snapshots and of the initial data. They read the record from its files, so they work
// in the same way if that does not fit in memory.
func (r *record) dataChecks() (all []check.Result) {
	var in check.Recording = results.NewRecording(r.Dir, r.History)
	if validity.SplicedLog(r.Plan, r.History) {
		in = logless{in}
	}
	if result, applies := check.Backups(in); applies {
		all = append(all, result)
	}
	if result, applies := check.InitialData(in, r.Plan.Setting.HasApp); applies {
		all = append(all, result)
	}
	return all
}

// checkWorkerAnswers reads the record from its files, so it works in the same way if that does not fit in memory.
func (r *record) checkWorkerAnswers() (result check.Result, applies bool) {
	path := r.Dir.Path(answers.File)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return result, false
	}
	files, err := results.OpenRecording(r.Dir)
	if err != nil {
		return check.Result{Name: answers.CheckName, Detail: "not decided: " + err.Error()}, true
	}
	each := func(do func(*answers.Answer)) error {
		f, err := results.OpenRegular(path)
		if err != nil {
			return err
		}
		defer f.Close()
		return answers.Each(f, do)
	}
	return answers.Check(answers.Input{Recording: files, Answers: each, OneClock: r.Plan.OneClock()})
}
