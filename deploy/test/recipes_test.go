package test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// section returns the text of a page of the manual, from the heading to the next one.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../docs", page))
	if err != nil {
		t.Fatal(err)
	}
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

func TestEveryRecipeFailsOnItsSecondNight(t *testing.T) {
	const gated = "FAILED  Worse: "
	for _, tc := range []struct {
		name         string
		night        recipe
		thresholds   string
		says         string
		buildsReckon bool
	}{
		{"cron", runCron, "", gated, false},
		{"Docker and cron", runDocker, "", gated, false},
		{"Jenkins", runJenkins, "", gated, false},
		{"GitLab", runGitLab, "", gated, true},
		{"GitHub", runGitHub, "", "## reckon matrix: FAILED\n\nWorse: ", true},
		{"Slurm", runSlurm, "", gated, false},
		{"Kubernetes", runKubernetes, "outage < 4s", "Thresholds missed", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := newProject(t, !tc.buildsReckon)
			for i, timeout := range []string{"1s", "4s"} {
				p.commit(timeout, tc.thresholds)
				p.beginNight(i + 1)
				if got := tc.night(p); got != i {
					t.Fatalf("night %d: got the status %d, want %d", i+1, got, i)
				}
				if got, want := p.usedVersions(), fmt.Sprint("v", i+1); tc.buildsReckon && got != want {
					t.Errorf("night %d: got reckon %q, want %s", i+1, got, want)
				}
			}
			if !strings.Contains(p.read("log"), tc.says) {
				t.Errorf("the second night does not say %q", tc.says)
			}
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
			p.commit("1s", "")
			for i, night := range []struct {
				lost    string // the shards that never start, counted from 1
				passes  bool
				earlier int // nights
			}{{"", true, 0}, {"1 2 3 4", false, 0}, {"2", false, 1}, {"", true, 1}} {
				p.beginNight(i + 1)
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
		{"a good night", "", "", 0},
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
	}
}

func TestSlurmGatesANightThatMissesAThreshold(t *testing.T) {
	p := newProject(t, true)
	p.commit("1s", "outage < 1ms")
	p.beginNight(1)
	status := runSlurm(p)
	if _, err := os.Stat(p.path("etcd", "junit.xml")); status != 1 || err != nil {
		t.Errorf("got the status %d and %v, want 1 and the night's junit.xml", status, err)
	}
}

// GitHub gives the pull request of a fork neither variables nor secrets.
func TestWorkflowsOfPullRequestsHaveTheirOwnValues(t *testing.T) {
	pages, err := filepath.Glob("../../docs/*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	workflows := 0
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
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

func TestTheScriptAcceptsAndDeletesOldNights(t *testing.T) {
	p := newProject(t, true)
	p.commit("1s", "")
	p.beginNight(1)
	runCron(p)
	for day := range 30 { // later nights that are no baseline
		p.check(os.Mkdir(p.path("nights", fmt.Sprintf("20270101-1200%02d", day)), 0o777))
	}
	p.check(os.Mkdir(p.path("nights", "0-notes"), 0o777))
	p.commit("4s", "")
	for i, night := range []struct {
		accept string
		want   int
	}{{"", 1}, {"true", 0}, {"false", 0}} {
		p.beginNight(i + 2)
		t.Setenv("ACCEPT", night.accept)
		if got := runCron(p); got != night.want {
			t.Fatalf("night %d: got the status %d, want %d", i+2, got, night.want)
		}
		if kept, _ := os.ReadDir(p.path("nights")); i == 0 && len(kept) != 32 {
			t.Errorf("got %d directories, want the latest 30 nights, the good one and the notes", len(kept))
		}
	}
	for _, file := range []string{"junit.xml", "reckon-site/trends-outage.html"} {
		p.read("etcd", file)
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
	if err != nil {
		t.Fatal(err)
	}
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
	p.write("nightly/docker.sh", block(p.t, heading, "sh"))
	for _, name := range []string{"nightly.sh", "nightly.yaml"} {
		p.write("nightly/"+name, p.read("etcd", name))
	}
	for _, name := range []string{"git", "reckon"} {
		p.write("missing/"+name, "#!/bin/sh\nexit 127\n")
	}
	status := p.shell(fmt.Sprintf("cd %s\nPATH=$PWD/missing:$PATH\n%s", p.root, cronCommand(p, heading)))
	p.read("nightly", "reckon-site", "index.html")
	p.write("log", p.read("nightly", "nightly.log"))
	return status
}

func runJenkins(p *project) int {
	pipeline := block(p.t, "Jenkins", "groovy")
	for _, m := range regexp.MustCompile(`(\w+) = "\$\{HOME\}(.*?)"`).FindAllStringSubmatch(pipeline, -1) {
		p.t.Setenv(m[1], p.root+m[2])
	}
	status := 0
	for _, m := range regexp.MustCompile(`\bsh '(.*?)'`).FindAllStringSubmatch(pipeline, -1) {
		if status == 0 {
			status = p.shell(m[1])
		}
	}
	p.read("etcd", regexp.MustCompile(`junit '(.*?)'`).FindStringSubmatch(pipeline)[1])
	return status
}

// runGitLab runs all jobs in one directory, which it never cleans. Only the cache's paths are removed and restored.
func runGitLab(p *project) (status int) {
	type job struct {
		Parallel    int
		When        string
		Script      []string
		AfterScript []string `json:"after_script"`
		Variables   map[string]string
		Cache       struct {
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
		for name, value := range j.Variables {
			environment += " " + name + "=" + value
		}
		environment = fmt.Sprintf("export CI_PIPELINE_ID=%d CI_COMMIT_SHORT_SHA=c%[1]d %s\n", p.night, environment)
		script := strings.Join(append(pipeline.Default.BeforeScript, j.Script...), "\n")
		defer p.shell(environment + strings.Join(j.AfterScript, "\n"))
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
	}
	h := p.hub
	h.workspace, h.source, h.artifacts, h.runNumber = p.path("etcd"), p.path("etcd", ".reckon"), p.t.TempDir(), p.night
	p.t.Setenv("GOFLAGS", "-modfile=tools.mod") // of the caller's module
	run := func(j workflowJob, shard int) int {
		p.check(os.RemoveAll(h.source)) // each job has a fresh runner
		expressions := strings.NewReplacer("${{ matrix.shard }}", strconv.Itoa(shard), "${{ inputs.accept }}", "")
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
