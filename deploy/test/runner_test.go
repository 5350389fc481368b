package test

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// An action is action.yml.
type action struct {
	Name, Description string
	Inputs            map[string]struct{ Description, Default string }
	Outputs           map[string]struct{ Description, Value string }
	Runs              struct {
		Using string
		Steps []step
	}
}

type step struct {
	Name, ID, If, Shell, Run, Uses string
	Env, With                      map[string]string
}

// A hub stands in for GitHub. It runs the shell steps of action.yml as they are, and keeps the cache and the artifacts
// of the other steps in directories.
type hub struct {
	t                                 *testing.T
	action                            action
	source                            string
	workspace, cache, artifacts, temp string
	jobs                              int
	runNumber                         int    // of the workflow
	workflow                          string // its name
	// cancelAt, if not empty, cancels a job when a file below temp matches this pattern.
	cancelAt string
}

func newHub(t *testing.T) *hub {
	h := &hub{t: t, workspace: t.TempDir(), cache: t.TempDir(), artifacts: t.TempDir(), temp: t.TempDir()}
	var err error
	h.source, err = filepath.Abs("../..")
	h.check(err)
	text, err := os.ReadFile(filepath.Join(h.source, "action.yml"))
	h.check(err)
	h.check(yaml.UnmarshalStrict(text, &h.action))
	return h
}

func (h *hub) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// A job is one use of the action, on a fresh runner.
type job struct {
	*hub
	files  string            // the directory of the files through which steps talk to the runner
	values map[string]string // of expressions, such as "inputs.matrix"
	ran    map[string]bool   // by the step's name
	status int               // of the step that failed
}

// run runs the action's steps until one fails, and then those that always run.
func (h *hub) run(inputs map[string]string) *job {
	h.check(os.RemoveAll(h.temp))
	h.jobs++
	j := &job{hub: h, files: h.t.TempDir(), values: map[string]string{}, ran: map[string]bool{}}
	for name, input := range h.action.Inputs {
		j.values["inputs."+name] = cmp.Or(inputs[name], input.Default)
	}
	for _, s := range h.action.Runs.Steps {
		condition := strings.Replace(s.If, "always() && ", "", 1)
		if (j.status != 0 && condition == s.If) || (s.If != "" && j.expand(condition) != "true") {
			continue
		}
		j.ran[s.Name] = true
		if s.Uses != "" {
			j.use(s)
		} else {
			j.shell(s)
		}
	}
	return j
}

var expression = regexp.MustCompile(`\$\{\{ (.*?)(?: != '(.*?)')? \}\}`)

// expand evaluates the expressions in a text. It knows NAME and NAME != 'TEXT', and fails the test for all else.
func (j *job) expand(text string) string {
	return expression.ReplaceAllStringFunc(text, func(e string) string {
		m := expression.FindStringSubmatch(e)
		value, ok := j.values[m[1]]
		if !ok && j.status == 0 { // a step that failed may have set no outputs
			j.t.Fatalf("%s has no value", e)
		}
		if strings.Contains(e, "!=") {
			return strconv.FormatBool(value != m[2])
		}
		return value
	})
}

func (j *job) shell(s step) {
	if s.Shell != "bash" || strings.Contains(s.Run, "${{") {
		j.t.Fatalf("%s: expected a bash script that takes its inputs from the environment", s.Name)
	}
	output := filepath.Join(j.files, "output")
	j.check(os.WriteFile(output, nil, 0o666))
	cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", s.Run)
	cmd.Dir, cmd.Stdout, cmd.Stderr = j.workspace, j.t.Output(), j.t.Output()
	cmd.Env = append(os.Environ(), "GITHUB_ACTION_PATH="+j.source, "RUNNER_TEMP="+j.temp, "RUNNER_OS=Linux", "RUNNER_ARCH=X64",
		fmt.Sprintf("GITHUB_RUN_ID=%03d", j.jobs), "GITHUB_RUN_ATTEMPT=1", "GITHUB_SHA=0123456789abcdef",
		fmt.Sprint("GITHUB_RUN_NUMBER=", j.runNumber), "GITHUB_WORKFLOW="+j.workflow,
		"GITHUB_OUTPUT="+output, "GITHUB_STEP_SUMMARY="+filepath.Join(j.files, "summary"))
	for name, value := range s.Env {
		cmd.Env = append(cmd.Env, name+"="+j.expand(value))
	}
	j.check(cmd.Start())
	if s.ID == "run" && j.cancelAt != "" {
		j.awaitFile(filepath.Join(j.temp, j.cancelAt))
		j.check(cmd.Process.Signal(syscall.SIGTERM))
	}
	if err := cmd.Wait(); cmd.ProcessState == nil {
		j.check(err)
	}
	j.status = cmp.Or(j.status, cmd.ProcessState.ExitCode())
	outputs, err := os.ReadFile(output)
	j.check(err)
	for line := range strings.Lines(string(outputs)) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		j.values["steps."+s.ID+".outputs."+name] = value
	}
}

func (j *job) awaitFile(pattern string) {
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if found, _ := filepath.Glob(pattern); len(found) > 0 {
			return
		}
	}
	j.t.Errorf("no file matches %s", pattern)
}

// use does what one of GitHub's own actions would.
func (j *job) use(s step) {
	path, patterns, _ := strings.Cut(j.expand(s.With["path"]), "\n")
	cached := filepath.Join(j.cache, j.expand(s.With["key"]))
	switch name, _, _ := strings.Cut(s.Uses, "@"); name {
	case "actions/cache/restore":
		j.check(os.MkdirAll(filepath.Dir(path), 0o777))
		for prefix := range strings.FieldsSeq(j.expand(s.With["restore-keys"])) {
			if found, _ := filepath.Glob(filepath.Join(j.cache, prefix+"*")); len(found) > 0 {
				cached = slices.Max(found)
				break
			}
		}
		hit := exec.Command("cp", "-al", cached, path).Run() == nil
		j.values["steps."+s.ID+".outputs.cache-hit"] = strconv.FormatBool(hit)
	case "actions/cache/save":
		j.check(exec.Command("cp", "-al", path, cached).Run())
	case "actions/upload-artifact":
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			j.upload(filepath.Join(j.artifacts, j.expand(s.With["name"])), path, patterns)
		}
	case "actions/download-artifact":
		found, err := filepath.Glob(filepath.Join(j.artifacts, j.expand(s.With["pattern"])))
		j.check(err)
		for _, artifact := range found {
			to := path
			if len(found) > 1 {
				to = filepath.Join(path, filepath.Base(artifact))
			}
			j.check(os.CopyFS(to, os.DirFS(artifact)))
		}
	default:
		j.t.Fatalf("%s: there is no stand-in for %s", s.Name, s.Uses)
	}
}

// upload copies the directory, and applies the patterns in order. A line such as !DIR/*/name/** leaves out directories,
// and one without the ! includes them again. !DIR/**/name leaves out files.
func (j *job) upload(artifact, dir, patterns string) {
	j.check(os.CopyFS(artifact, os.DirFS(dir)))
	for line := range strings.Lines(patterns) {
		pattern, excludes := strings.CutPrefix(strings.TrimSpace(line), "!")
		if name, ok := strings.CutPrefix(pattern, dir+"/**/"); ok && excludes {
			j.check(exec.Command("find", artifact, "-name", name, "-delete").Run())
			continue
		}
		matches, err := filepath.Glob(strings.TrimSuffix(pattern, "/**"))
		j.check(err)
		for _, path := range matches {
			uploaded := artifact + strings.TrimPrefix(path, dir)
			j.check(os.RemoveAll(uploaded))
			if !excludes {
				j.check(os.CopyFS(uploaded, os.DirFS(path)))
			}
		}
	}
}

// summary returns what the job wrote to its page.
func (j *job) summary() string {
	text, err := os.ReadFile(filepath.Join(j.files, "summary"))
	j.check(err)
	return string(text)
}
