package test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const actionMatrix = `system: etcd
topology: simple
workload: uniform
fault: [none, leader]
repeats: 1
flags: {duration: 6s}
thresholds: ["outage < 400ms"]
`

// The steps of action.yml run two shards, of which one misses a threshold, and merge them.
func TestAction(t *testing.T) {
	hub := newHub(t)
	require.NoError(t, os.WriteFile(filepath.Join(hub.workspace, "my nightly.yaml"), []byte(actionMatrix), 0o666))
	shard := func(n string) *job {
		return hub.run(map[string]string{"matrix": "my nightly.yaml", "shard": n + "/2", "flags": "--simulate\n--jobs 1\n", "name": "shard-" + n})
	}
	merge := func(name string) *job { return hub.run(map[string]string{"merge": "shard-*", "name": name}) }

	first := shard("1")
	if half := merge("half"); half.status == 0 || !strings.Contains(half.summary(), "Shard 2/2 is missing") {
		t.Errorf("with a shard missing, the status is %d and the summary\n%s", half.status, half.summary())
	}
	second := shard("2")
	if !first.ran["Build reckon"] || second.ran["Build reckon"] {
		t.Errorf("the first job built reckon: %v; the second, which has it in the cache: %v", first.ran["Build reckon"], second.ran["Build reckon"])
	}
	if first.status+second.status != 1 {
		t.Errorf("the shards ended with %d and %d, want 0 and 1", first.status, second.status)
	}
	runs, _ := filepath.Glob(filepath.Join(hub.artifacts, "shard-1", "cells", "*"))
	data := filepath.Join("cells", filepath.Base(runs[0]), "scratch", "n1")
	first.check(os.MkdirAll(filepath.Join(hub.artifacts, "shard-1", data), 0o777)) // as an invalid run keeps it
	damaged := filepath.Join(filepath.Dir(data), "damaged", "c1", "file1")
	first.check(os.MkdirAll(filepath.Join(hub.artifacts, "shard-1", filepath.Dir(damaged)), 0o777))
	first.check(os.WriteFile(filepath.Join(hub.artifacts, "shard-1", damaged), []byte("wrong"), 0o666))
	whole := merge("whole")
	if _, err := os.Stat(filepath.Join(hub.artifacts, "whole", data)); err == nil {
		t.Error("the nodes' data was uploaded")
	}
	if summary := whole.summary(); whole.status != 1 || !strings.Contains(summary, "2 simulated cells") || !strings.Contains(summary, "400ms") {
		t.Errorf("the merge ended with %d and the summary\n%s", whole.status, summary)
	}
	if got := whole.expand(hub.action.Outputs["status"].Value); got != "1" {
		t.Errorf("the output status is %q, want 1", got)
	}
	for _, file := range []string{"index.html", "matrix.csv", "junit.xml", damaged} {
		if _, err := os.Stat(filepath.Join(hub.artifacts, "whole", file)); err != nil {
			t.Errorf("not uploaded: %v", err)
		}
	}

	checkHistory(t, hub)
	checkWorkflows(t, hub)
	checkSecrets(t, hub)
	checkPrivateFiles(t, hub)
	checkSeeds(t, hub)
	checkTypo(t, hub)
	checkCancellation(t, hub)

	for _, c := range []struct {
		inputs map[string]string
		status int
	}{
		{map[string]string{}, 2},
		{map[string]string{"matrix": "my nightly.yaml", "merge": "shard-*"}, 2},
		{map[string]string{"matrix": "missing.yaml"}, 2},
		{map[string]string{"matrix": "my nightly.yaml", "name": "a/b"}, 2},
		{map[string]string{"matrix": "my nightly.yaml", "flags": "--simulate", "shard": "3/2"}, 2},
		{map[string]string{"matrix": "my nightly.yaml", "accept": "yes"}, 2},
		{map[string]string{"matrix": "my nightly.yaml", "upload-private": "yes"}, 2},
		{map[string]string{"merge": "other-*"}, 4},
	} {
		if j := hub.run(c.inputs); j.status != c.status {
			t.Errorf("%v: status %d, want %d", c.inputs, j.status, c.status)
		}
	}
}

// writeMatrix writes a matrix without faults and thresholds, and returns its name.
func writeMatrix(h *hub, latency string, repeats int) string {
	const format = "{system: etcd, topology: simple, workload: uniform, fault: none, repeats: %d, " +
		"flags: {duration: 3s, link-latency: %s}}"
	h.check(os.WriteFile(filepath.Join(h.workspace, "m.yaml"), fmt.Appendf(nil, format, repeats, latency), 0o666))
	return "m.yaml"
}

// checkHistory expects slower nights to fail until one is accepted.
func checkHistory(t *testing.T, h *hub) {
	night := func(latency, accept string, status int, says string) {
		h.runNumber++
		h.check(os.RemoveAll(filepath.Join(h.artifacts, "night")))
		j := h.run(map[string]string{
			"matrix": writeMatrix(h, latency, 4), "flags": "--simulate", "name": "night",
			"measure": "p50", "accept": accept,
		})
		if j.status != status || !strings.Contains(j.summary(), says) {
			t.Errorf("night %d ended with %d, want %d and %q:\n%s", h.runNumber, j.status, status, says, j.summary())
		}
	}
	night("5ms", "", 4, "the history is lost")
	night("40ms", "", 1, "seed 2,")
	night("40ms", "false", 1, "5ms, now 40ms")
	night("40ms", "true", 0, "Accepted")
	night("42ms", "", 0, "Same as")
}

// checkWorkflows expects workflows to share a history only if they give its name.
func checkWorkflows(t *testing.T, h *hub) {
	for i, tc := range []struct {
		workflow, name string
		nights         int
	}{
		{"nightly", "reckon", 1}, // earlier releases used this key without a name too
		{"push", "", 2}, {"push", "", 3}, {"nightly", "", 2}, {"push", "reckon", 2},
	} {
		h.workflow = tc.workflow
		h.check(os.RemoveAll(filepath.Join(h.artifacts, "reckon")))
		j := h.run(map[string]string{"matrix": writeMatrix(h, "5ms", 1), "flags": "--simulate", "name": tc.name})
		if kept, err := os.ReadDir(j.values["steps.prepare.outputs.history"]); len(kept) != tc.nights {
			t.Errorf("job %d: got %d nights in the history, want %d; %v", i+1, len(kept), tc.nights, err)
		}
		_, err := os.Stat(filepath.Join(h.artifacts, "reckon", "index.html"))
		h.check(err)
	}
}

// checkSecrets expects neither a secret nor its hash in the artifact or the history, even after an earlier release.
func checkSecrets(t *testing.T, h *hub) {
	const secret = "TOKEN=planted-token"
	sum := fmt.Sprintf("%x", sha256.Sum256([]byte(secret)))
	old := filepath.Join(h.cache, "reckon-history-secrets@000-1", "000-1")
	const oldPlan = "{\n  \"origin\": {\n" +
		"    \"files\": {\n      \"etcd-config\": {\n        \"sha256\": %q\n      }\n    },\n" +
		"    \"inputs\": {\n%s    },\n    \"cell\": true\n  }\n}\n"
	for path, text := range map[string]string{
		h.workspace + "/.env":         secret,
		h.workspace + "/compose.yaml": "services: {etcd: {image: etcd, command: etcd --election-timeout 900}}",
		h.workspace + "/m.yaml": "{system: etcd, topology: simple, workload: uniform, fault: none, repeats: 1, " +
			"flags: {duration: 1s, etcd-config: compose.yaml}}",
		old + "/index.json":        `{"notes": ["1 with SHA-256 ` + sum[:8] + `."]}`,
		old + "/cells/a/plan.json": fmt.Sprintf(oldPlan, sum, `      ".env": "`+sum+"\"\n"),
		old + "/cells/b/plan.json": strings.Replace(fmt.Sprintf(oldPlan, sum, `      "values.yaml": "`+sum+"\"\n"),
			`"cell": true`, `"withheld": []`, 1),
	} {
		h.check(os.MkdirAll(filepath.Dir(path), 0o777))
		h.check(os.WriteFile(path, []byte(text), 0o666))
	}
	j := h.run(map[string]string{"matrix": "m.yaml", "flags": "--simulate", "name": "secrets"})
	saved := filepath.Join(h.cache, fmt.Sprintf("reckon-history-secrets@%03d-1", h.jobs))
	for dir, want := range map[string]bool{
		j.values["steps.prepare.outputs.results"]: true, saved: false, filepath.Join(h.artifacts, "secrets"): false,
	} {
		found, _ := exec.Command("grep", "-rl", "-e", "planted-token", "-e", sum[:8], dir).CombinedOutput()
		if got := len(found) > 0; got != want {
			t.Errorf("%s: got the secret or its hash in %q, want any: %t", dir, found, want)
		}
	}
	if got, err := os.ReadFile(saved + "/000-1/cells/a/plan.json"); string(got) != fmt.Sprintf(oldPlan, "", "") {
		t.Errorf("got the old plan %s and %v, want all of it but its inputs", got, err)
	}
}

// checkPrivateFiles expects an application's output in the artifact only on request.
func checkPrivateFiles(t *testing.T, h *hub) {
	h.run(map[string]string{"matrix": writeMatrix(h, "5ms", 1), "flags": "--simulate", "name": "with-output"})
	runs, err := filepath.Glob(filepath.Join(h.artifacts, "with-output", "cells", "*"))
	if err != nil || len(runs) != 1 {
		t.Fatalf("got the runs %q and %v, want one", runs, err)
	}
	const page = "report.private.html"
	h.check(os.WriteFile(filepath.Join(runs[0], page), nil, 0o666))
	for input, want := range map[string]bool{"": false, "true": true} {
		name := "output" + input
		h.run(map[string]string{"merge": "with-output", "name": name, "upload-private": input})
		run := filepath.Join(h.artifacts, name, "cells", filepath.Base(runs[0]))
		_, err := os.Stat(filepath.Join(run, "summary.json"))
		h.check(err)
		if _, err := os.Stat(filepath.Join(run, page)); (err == nil) != want {
			t.Errorf("upload-private %q: got %v, want the page uploaded: %v", input, err, want)
		}
	}
}

// checkSeeds expects the number of the workflow's run as the seed, unless the file or the flags have one.
func checkSeeds(t *testing.T, h *hub) {
	const cell = "system: memory\ntopology: simple\nworkload: uniform\nfault: none\nrepeats: 1\nflags: {duration: 1s}\n"
	h.runNumber = 50
	for i, c := range []struct{ file, flags, want string }{
		{cell + "# seed: 7\n", "", "seed 50,"},
		{"\ufeffseed: 7\n" + cell, "", "seed 7,"},
		{"{" + strings.ReplaceAll(cell, "\n", ",") + `"seed": 1}`, "", "seed 1,"},
		{cell, "--seed=8", "seed 8,"},
	} {
		h.check(os.WriteFile(filepath.Join(h.workspace, "m.yaml"), []byte(c.file), 0o666))
		j := h.run(map[string]string{"matrix": "m.yaml", "flags": "--simulate " + c.flags, "name": fmt.Sprint("s", i)})
		if !strings.Contains(j.summary(), c.want) {
			t.Errorf("%q with %q: want %q in\n%s", c.file, c.flags, c.want, j.summary())
		}
	}
}

// checkTypo expects the summary to quote reckon's error in a block of code.
func checkTypo(t *testing.T, h *hub) {
	text := strings.Replace(actionMatrix, "leader", "'<b>leeder```'", 1)
	h.check(os.WriteFile(filepath.Join(h.workspace, "m.yaml"), []byte(text), 0o666))
	j := h.run(map[string]string{"matrix": "m.yaml", "flags": "--simulate", "name": "typo"})
	_, quoted, _ := strings.Cut(j.summary(), "(exit status 2)\n\n")
	if j.status != 2 || !strings.Contains(quoted, "<b>leeder```") {
		t.Errorf("got status %d, want 2 and the typo in the summary:\n%s", j.status, j.summary())
	}
	for line := range strings.Lines(quoted) {
		if !strings.HasPrefix(line, "    ") {
			t.Errorf("got %q, want an indented line", line)
		}
	}
}

// checkCancellation expects a cancelled job to upload its page.
func checkCancellation(t *testing.T, h *hub) {
	h.cancelAt = "reckon/runs/cancelled/cells/*/report.html"
	j := h.run(map[string]string{"matrix": writeMatrix(h, "5ms", 200), "flags": "--simulate", "name": "cancelled"})
	h.cancelAt = ""
	_, err := os.Stat(filepath.Join(h.artifacts, "cancelled", "index.html"))
	if err != nil || j.status == 0 || !strings.Contains(j.summary(), "It was interrupted") {
		t.Errorf("the cancelled job ended with %d; its page: %v; its summary:\n%s", j.status, err, j.summary())
	}
}
