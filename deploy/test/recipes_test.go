package test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// section returns the text of a page of the manual, from the heading to the next one.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../docs", page))
	require.NoError(t, err)
	_, rest, found := strings.Cut(string(text), "# "+heading+"\n")
	if !found {
		t.Fatalf("%s has no heading %q", page, heading)
	}
	rest, _, _ = strings.Cut(rest, "\n##")
	return rest
}

// block returns the first fenced block in that language of a section of tasks/nightly.md.
func block(t *testing.T, heading, language string) string {
	t.Helper()
	fenced := regexp.MustCompile("(?s)```" + language + "(?: parsed)?\n(.*?)```")
	m := fenced.FindStringSubmatch(section(t, "tasks/nightly.md", heading))
	if m == nil {
		t.Fatalf("%q has no block of %s", heading, language)
	}
	return m[1]
}

// A recipe runs one night with a stand-in for its service, and returns the job's exit status.
type recipe func(p *project) int

// A service is a recipe, and where it keeps its files below the project's root.
type service struct {
	name    string
	night   recipe
	history string // a pattern, of which the last match counts
	site    string // "" if it has none
	// needsAccept is set if the history begins with an accepted night, and not with an empty directory.
	needsAccept  bool
	buildsReckon bool
}

var services = []service{
	{name: "cron", night: runCron, history: "nights", site: "etcd/public"},
	{name: "Docker and cron", night: runDocker, history: "nightly/nights", site: "nightly/public"},
	{name: "Jenkins", night: runJenkins, history: "nights", site: "etcd/public"},
	{
		name: "GitLab", night: runGitLab, history: "cache/nights", site: "etcd/public",
		needsAccept: true, buildsReckon: true,
	},
	{name: "GitHub", night: runGitHub, history: "cache/reckon-history-*", needsAccept: true, buildsReckon: true},
	{name: "Slurm", night: runSlurm, history: "etcd/nights", site: "etcd/public"},
	{
		name: "Kubernetes", night: runKubernetes, history: "cluster/runs/nights", site: "cluster/runs/public",
		needsAccept: true,
	},
}

// play runs the next night with that election timeout, and expects its status, and a text on its first page.
func (s service) play(p *project, timeout string, status int, says string) {
	p.t.Helper()
	p.commit(timeout, "")
	p.beginNight(p.night + 1)
	if p.night == 1 && !s.needsAccept {
		p.check(os.MkdirAll(p.path(s.history), 0o777))
	}
	p.t.Setenv("ACCEPT", strconv.FormatBool(p.night == 1 && s.needsAccept))
	if s.name == "Kubernetes" { // kubectl has only one status for a job that failed
		status = min(status, 1)
	}
	if got := s.night(p); got != status {
		p.t.Fatalf("night %d: got the status %d, want %d", p.night, got, status)
	}
	page := p.read("log")
	if s.site != "" {
		page = p.read(s.site, "index.html")
		p.read(s.site, "junit.xml")
	}
	if !strings.Contains(page, says) {
		p.t.Errorf("night %d does not say %q", p.night, says)
	}
	if got, want := p.usedVersions(), os.Getenv("RECKON_VERSION"); s.buildsReckon && got != want {
		p.t.Errorf("night %d: got reckon %q, want %s", p.night, got, want)
	}
}

// glob returns the paths that match the pattern, of which there must be one.
func (p *project) glob(elem ...string) []string {
	p.t.Helper()
	found, err := filepath.Glob(filepath.Join(elem...))
	if len(found) == 0 {
		p.t.Fatalf("nothing matches %q; %v", elem, err)
	}
	return found
}

// addOldNights adds a file of the user and 30 nights without cells to a history that has one night.
func addOldNights(p *project, history string) {
	var first struct{ File string }
	text, err := os.ReadFile(p.glob(history, "*", "index.json")[0])
	p.check(err)
	p.check(json.Unmarshal(text, &first))
	const format = `{"version": 1, "file": %q, "simulated": true, "started": "%d-01-01T02:17:00Z"}`
	for year := 1971; year <= 2000; year++ {
		old := filepath.Join(history, fmt.Sprint(year, "0101-021700"))
		p.check(os.Mkdir(old, 0o777))
		p.check(os.WriteFile(filepath.Join(old, "matrix.yaml"), nil, 0o666))
		p.check(os.WriteFile(filepath.Join(old, "index.json"), fmt.Appendf(nil, format, first.File, year), 0o666))
	}
	p.check(os.WriteFile(filepath.Join(history, "notes.txt"), nil, 0o666))
}

func TestEveryRecipeKeepsAHistory(t *testing.T) {
	for _, s := range services {
		t.Run(s.name, func(t *testing.T) {
			p := newProject(t, !s.buildsReckon)
			history := func() string { return slices.Max(p.glob(p.path(s.history))) }
			s.play(p, "1s", 0, "Nothing was compared")

			addOldNights(p, history())
			s.play(p, "1s", 0, "Same as 1 earlier night")
			if got := len(p.glob(history(), "*", "index.json")); got != 30 {
				t.Errorf("got %d nights in the history, want 30", got)
			}
			p.glob(history(), "notes.txt")

			s.play(p, "4s", 1, "Worse: ")
			if s.site != "" {
				p.glob(p.path(s.site), "run/*/cells/*/plots/overview.svg") // of the worst run
			}

			for _, path := range p.glob(p.path(s.history)) {
				p.check(os.RemoveAll(path))
			}
			s.play(p, "4s", 4, "the history is lost")
		})
	}
}

func TestGitLabFailsWithoutItsVersionOfReckon(t *testing.T) {
	p := newProject(t, false)
	p.commit("1s", "")
	p.beginNight(1)
	p.shell(`git clone -q "$RECKON" .reckon && make -C .reckon build`) // as the night before left it
	t.Setenv("RECKON_VERSION", "v9")
	if status := runGitLab(p); status == 0 || p.usedVersions() != "" {
		t.Errorf("got the status %d and reckon %q, want a failure before it runs", status, p.usedVersions())
	}
}

func TestSchedulersRunAnUnchangedNightAgain(t *testing.T) {
	for name, tc := range map[string]struct {
		night recipe
		dir   string
	}{"Slurm": {runSlurm, "etcd/runs/reckon-nightly"}, "Kubernetes": {runKubernetes, "cluster/runs"}} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t, true)
			p.check(os.MkdirAll(p.path("cluster/runs/nights"), 0o777))
			p.write("origin/nights/.keep", "")
			p.commit("1s", "")
			for i, night := range []struct {
				lost    string // the shards that never start, counted from 1
				passes  bool
				earlier int // nights
			}{{"", true, 0}, {"1 2 3 4", false, 0}, {"2", false, 1}, {"", true, 1}} {
				p.beginNight(i + 1)
				t.Setenv("SEED", "1") // as when the same job is submitted again
				t.Setenv("LOST_SHARDS", night.lost)
				status := tc.night(p)
				earlier, _ := filepath.Glob(p.path(tc.dir, "earlier", "*", "whole", "junit.xml"))
				if (status == 0) != night.passes || len(earlier) != night.earlier {
					t.Fatalf("night %d: got the status %d and %q, want %+v", i+1, status, earlier, night)
				}
			}
			if got := strings.Count(p.read("log"), "adds 0"); got != 3 {
				t.Errorf("the last night kept %d finished shards, want 3", got)
			}
		})
	}
}

func TestSlurmNeverGatesTheNightBefore(t *testing.T) {
	p := newProject(t, true)
	p.commit("1s", "")
	for i, night := range []struct {
		name, before, lost string
		want               int
	}{
		{"a good night", "mkdir nights", "", 0},
		{"all jobs are cancelled", "", "1 2 3 4 merge", 4},
		{"the file is refused", "echo 'repeats: many' >nightly.yaml", "", 2},
	} {
		p.beginNight(i + 1)
		p.shell(night.before)
		t.Setenv("LOST_SHARDS", night.lost)
		status := runSlurm(p)
		if gated, _ := os.ReadDir(p.path("etcd", "nights")); status != night.want || len(gated) != 1 {
			t.Fatalf("%s: got the status %d and the gated nights %v, want %d and only the first",
				night.name, status, gated, night.want)
		}
		_, err := os.Stat(p.path("etcd/public/index.html"))
		if got, want := err == nil, night.want == 0; got != want {
			t.Errorf("%s: got a site: %t, want %t", night.name, got, want)
		}
	}
}

func TestSlurmGatesANightThatMissesAThreshold(t *testing.T) {
	p := newProject(t, true)
	p.commit("1s", "outage < 1ms")
	p.beginNight(1)
	status := runSlurm(p)
	if _, err := os.Stat(p.path("etcd/public/junit.xml")); status != 1 || err != nil {
		t.Errorf("got the status %d and %v, want 1 and the night's junit.xml", status, err)
	}
}

// GitHub gives the pull request of a fork neither variables nor secrets.
func TestWorkflowsOfPullRequestsHaveTheirOwnValues(t *testing.T) {
	pages, err := filepath.Glob("../../docs/*/*.md")
	require.NoError(t, err)
	workflows := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, workflow := range regexp.MustCompile("(?s)\non: pull_request\n.*?```").FindAllString(string(text), -1) {
			workflows++
			if used := regexp.MustCompile(`\b(vars|secrets)\.\w+`).FindString(workflow); used != "" {
				t.Errorf("%s: a workflow for pull requests uses %s", page, used)
			}
		}
	}
	if workflows == 0 {
		t.Error("the manual has no workflow for pull requests")
	}
}

func TestJenkinsAcceptsAChange(t *testing.T) {
	p := newProject(t, true)
	p.check(os.Mkdir(p.path("nights"), 0o777))
	for i, night := range []struct {
		timeout, accept string
		want            int
	}{{"1s", "", 0}, {"4s", "false", 1}, {"4s", "true", 0}, {"4s", "", 0}} {
		p.commit(night.timeout, "")
		p.beginNight(i + 1)
		t.Setenv("ACCEPT", night.accept)
		if got := runJenkins(p); got != night.want {
			t.Fatalf("night %d: got the status %d, want %d", i+1, got, night.want)
		}
	}
}

func TestThePullRequestRecipeFailsASlowerBranch(t *testing.T) {
	p := newProject(t, false)
	p.commit("1s", "")
	p.beginNight(1)
	t.Setenv("GITHUB_BASE_REF", "main")
	p.shell(`echo 'etcd --failure-timeout 2s' >etcd.txt && git commit -qam slower`)
	job := parseWorkflow(p, "A pull request")["recovery"]
	filledIn := strings.NewReplacer("https://github.com/OWNER/reckon", p.path("source"), "COMMIT", "v2")
	for _, name := range []string{"RECKON", "RECKON_VERSION"} {
		t.Setenv(name, filledIn.Replace(job.Env[name]))
	}
	status := 0
	for _, s := range job.Steps {
		if s.Run != "" && status == 0 {
			status = p.shell(s.Run)
		}
	}
	if log := p.read("log"); status != 1 || !strings.Contains(log, "worse") {
		t.Errorf("got the status %d, want 1 and a measure that is worse", status)
	}
}

// scripts/ci/test-manual runs the walk-through's commands on that example, and checks their outputs.
func TestTheWalkThroughShowsItsExample(t *testing.T) {
	example, err := os.ReadFile("../../examples/nightly.yaml")
	require.NoError(t, err)
	if shown := block(t, "Every night", "yaml"); !strings.HasSuffix(string(example), shown) {
		t.Errorf("examples/nightly.yaml does not end with\n%s", shown)
	}
}

// cronCommand returns the command of the section's crontab.
func cronCommand(p *project, heading string) string {
	lines := strings.Split(strings.TrimSpace(block(p.t, heading, "crontab")), "\n")
	const timeFields = 5
	return strings.SplitN(lines[len(lines)-1], " ", timeFields+1)[timeFields]
}

func runCron(p *project) int {
	return p.shell("cd " + p.root + "\n" + strings.ReplaceAll(cronCommand(p, "cron"), "$HOME", p.root))
}

// runDocker runs outside the clone, on a host on which git and reckon fail. scripts/ci/test-image-nightly has the real
// engine.
func runDocker(p *project) int {
	const heading = "Docker and cron"
	p.write("nightly/nightly.yaml", p.read("etcd", "nightly.yaml"))
	for _, name := range []string{"git", "reckon"} {
		p.write("missing/"+name, "#!/bin/sh\nexit 127\n")
	}
	status := p.shell(fmt.Sprintf("cd %s\nPATH=$PWD/missing:$PATH\n%s", p.root, cronCommand(p, heading)))
	p.write("log", p.read("nightly", "nightly.log"))
	return status
}

func runJenkins(p *project) int {
	pipeline := block(p.t, "Jenkins", "groovy")
	p.t.Setenv("GIT_COMMIT", fmt.Sprint("c", p.night))
	status := 0
	for _, m := range regexp.MustCompile(`\bsh '(.*?)'`).FindAllStringSubmatch(pipeline, -1) {
		if status == 0 {
			status = p.shell(strings.ReplaceAll(m[1], "$HOME", p.root))
		}
	}
	p.read("etcd", regexp.MustCompile(`junit '(.*?)'`).FindStringSubmatch(pipeline)[1])
	return status
}

// runGitLab runs all jobs in one directory, which it never cleans. Only the cache's paths are removed and restored.
func runGitLab(p *project) (status int) {
	type job struct {
		Parallel int
		When     string
		Script   []string
		Cache    struct {
			Paths []string
			When  string
		}
	}
	var pipeline struct {
		Default struct {
			BeforeScript []string `json:"before_script"`
		}
		Shard, Merge job
	}
	p.check(yaml.Unmarshal([]byte(block(p.t, "GitLab", "yaml")), &pipeline))
	run := func(j job, environment string) int {
		environment = fmt.Sprintf("export CI_PIPELINE_ID=%d CI_COMMIT_SHORT_SHA=c%[1]d %s\n", p.night, environment)
		script := strings.Join(append(pipeline.Default.BeforeScript, j.Script...), "\n")
		return p.shell(environment + script)
	}
	for i := range pipeline.Shard.Parallel {
		shard := fmt.Sprint("CI_NODE_INDEX=", i+1, " CI_NODE_TOTAL=", pipeline.Shard.Parallel)
		status = cmp.Or(status, run(pipeline.Shard, shard))
	}
	merge := pipeline.Merge
	if merge.When != "always" || merge.Cache.When != "always" {
		p.t.Error("a red night is not merged, or not cached")
	}
	p.shell("rm -rf nights; mkdir -p ../cache; cp -r ../cache/. .")
	status = cmp.Or(run(merge, "CI_NODE_TOTAL=1"), status)
	p.shell("rm -rf ../cache/*; cp -r " + strings.Join(merge.Cache.Paths, " ") + " ../cache")
	return status
}

type workflowJob struct {
	Strategy struct{ Matrix struct{ Shard []int } }
	Env      map[string]string
	Steps    []step
}

func parseWorkflow(p *project, heading string) map[string]workflowJob {
	var workflow struct{ Jobs map[string]workflowJob }
	p.check(yaml.Unmarshal([]byte(block(p.t, heading, "yaml")), &workflow))
	return workflow.Jobs
}

func runGitHub(p *project) (status int) {
	if p.hub == nil {
		p.hub = newHub(p.t)
		p.hub.cache = p.path("cache")
		p.check(os.Mkdir(p.hub.cache, 0o777))
	}
	h := p.hub
	h.workspace, h.source, h.artifacts, h.runNumber = p.path("etcd"), p.path("etcd", ".reckon"), p.t.TempDir(), p.night
	p.t.Setenv("GOFLAGS", "-modfile=tools.mod") // of the caller's module
	run := func(j workflowJob, shard int) int {
		p.check(os.RemoveAll(h.source)) // each job has a fresh runner
		expressions := strings.NewReplacer(
			"${{ matrix.shard }}", strconv.Itoa(shard), "${{ inputs.accept }}", os.Getenv("ACCEPT"))
		for _, s := range j.Steps {
			if s.Run != "" && p.shell(s.Run) != 0 {
				p.t.Fatalf("%s failed", s.Run)
			}
			if s.Uses == "./.reckon" {
				inputs := map[string]string{}
				for name, value := range s.With {
					inputs[name] = expressions.Replace(value)
				}
				done := h.run(inputs)
				p.write("log", done.summary())
				return done.status
			}
		}
		p.t.Fatal("the job does not use the action")
		return 0
	}
	jobs := parseWorkflow(p, "GitHub Actions")
	for _, shard := range jobs["shard"].Strategy.Matrix.Shard {
		status = cmp.Or(status, run(jobs["shard"], shard))
	}
	return cmp.Or(run(jobs["merge"], 0), status)
}

// runSlurm goes on after a failed command, as cron and a login shell do.
func runSlurm(p *project) int { return p.shell("set +e\n" + block(p.t, "Slurm", "sh")) }

func runKubernetes(p *project) int {
	p.t.Setenv("IMAGE", "registry.example/reckon:1")
	return p.shell(block(p.t, "Kubernetes", "sh"))
}

// exitStatus runs the command, and returns -1 if it cannot be started.
func exitStatus(cmd *exec.Cmd) int {
	if err := cmd.Run(); cmd.ProcessState == nil {
		fmt.Fprintln(os.Stderr, err)
	}
	return cmd.ProcessState.ExitCode()
}
