package overhead

import (
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// maxGrowth is how many times the CPU time a command may take for an input that is ten times as large.
const maxGrowth = 12

// A growthCase is a command whose input has a size.
type growthCase struct {
	command, unit string
	large         int
	// prepare makes the input of size n in the directory, and returns the command's arguments.
	prepare func(b *testing.B, dir string, n int) string
}

var growthCases = []growthCase{
	{"merge", "cells", 400, withSweep("merge SWEEP --output merged")},
	{"matrix --resume", "cells", 400, withSweep("matrix --resume SWEEP")},
	{"plot", "cells", 400, withSweep("plot SWEEP --output plots")},
	{"compare --by", "cells", 200, func(b *testing.B, dir string, n int) string {
		return "compare --by system --output plots " + simulatedSweep(b, dir, "[etcd, etcd-no-pre-vote]", max(1, n/2))
	}},
	{"matrix --dry-run", "thresholds with `where`", 1000, withFile(dryRun, func(n int) string {
		return matrixHead + "flags:\n  link-latency:\n" + numbered(n, "  - 1NUMBERus\n") +
			"thresholds:\n" + numbered(n, "- {where: {link-latency: 1NUMBERus}, limits: [ttr < 5s]}\n")
	})},
	{"matrix --dry-run", "commands with passwords", 1000, withFile(dryRun, func(n int) string {
		return matrixHead + "flags:\n  client-cmd:\n" + numbered(n, "  - DB_PASSWORD=secret-NUMBER true\n")
	})},
	{"site", "runs with unmasked passwords", 200, withExposedRuns},
	{"plan --etcd-config", "assignments in a script", 5000, withFile(planConfig, func(n int) string {
		return "#!/bin/sh\n" + numbered(n, "STEP=NUMBER\necho \"$STEP\"\n") + "etcd --max-wals 3\n"
	})},
	{"plan --etcd-config", "variables in a unit", 20_000, withFile(planConfig, func(n int) string {
		return "[Service]\n" + numbered(n, "Environment=VNUMBER=x\n") + "ExecStart=/usr/bin/etcd --max-wals 3\n"
	})},
	{"plan --etcd-config", "variables in a Compose file", 20_000, withFile(planConfig, func(n int) string {
		return "services:\n  etcd:\n    image: etcd\n    command: etcd --max-wals 3\n    environment:\n" +
			numbered(n, "    - VNUMBER=x\n")
	})},
	{"plan --wan-matrix", "pairs with loss", 10_000, withFile(planPairs, listOfPairs)},
	{"plan", "distinct fault states", 1000, func(_ *testing.B, _ string, n int) string {
		return "plan etcd simple uniform ring --nodes 7 --fault-at 1s --fault-every 10s " +
			fmt.Sprintf("--duration %ds", 10*n)
	}},
	{"plan", "clients", 500, func(_ *testing.B, _ string, n int) string {
		return fmt.Sprint("plan etcd simple uniform leader --clients ", n)
	}},
	{"check --history", "operations on one key", 10_000, func(b *testing.B, dir string, n int) string {
		const seconds = 5
		commandCPU(b, dir, fmt.Sprintf("simulate etcd simple uniform leader --duration %ds --rate %d --max-key 0 "+
			"--record-only --result-location run-%d", seconds, n/seconds, n))
		commandCPU(b, dir, fmt.Sprintf("export run-%d --all --output %[1]d.edn", n))
		return fmt.Sprintf("check --history %d.edn --model register", n)
	}},
}

const (
	matrixHead = "system: etcd\ntopology: simple\nworkload: uniform\nfault: leader\n"
	dryRun     = "matrix FILE --dry-run"
	planConfig = "plan etcd simple uniform leader --etcd-config FILE"
	planPairs  = "plan etcd wan uniform none --wan-matrix FILE --wan-regions r0,r1,r2"
)

// BenchmarkGrowth prints the CPU time of commands for a large input and for a tenth of it. It fails if one grows by
// more than maxGrowth. Run it with -benchtime 1x.
func BenchmarkGrowth(b *testing.B) {
	var rows [][]string
	for b.Loop() {
		rows = nil
		dir := b.TempDir()
		for _, c := range growthCases {
			c.large = testenv.Sized(c.large, c.large/20)
			tenth := c.leastCPU(b, dir, c.large/10).Seconds()
			large := c.leastCPU(b, dir, c.large).Seconds()
			input := human.Count(c.large) + " " + c.unit
			rows = append(rows, []string{
				"`" + c.command + "`", input,
				fmt.Sprintf("%.2f", large), fmt.Sprintf("%.2f", tenth), fmt.Sprintf("%.1f", large/tenth),
			})
			if large > maxGrowth*tenth {
				b.Errorf("%s with %s: got %.1f times the CPU time, want at most %d",
					c.command, input, large/tenth, maxGrowth)
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	head := []string{"command", "input", "CPU, s", "CPU for a tenth, s", "ratio"}
	publish(b, "growth", table(head, rows))
}

// leastCPU returns the least CPU time of -repeats runs of the command, for an input of size n.
func (c growthCase) leastCPU(b *testing.B, dir string, n int) (least time.Duration) {
	args := c.prepare(b, dir, n)
	for i := range *repeats {
		if cpu := commandCPU(b, dir, args); i == 0 || cpu < least {
			least = cpu
		}
		for _, output := range []string{"merged", "plots", "public"} {
			require.NoError(b, os.RemoveAll(filepath.Join(dir, output)))
		}
	}
	return least
}

// withSweep prepares a command that reads SWEEP, a simulated matrix with a cell for each of n latencies.
func withSweep(args string) func(*testing.B, string, int) string {
	return func(b *testing.B, dir string, n int) string {
		return strings.Replace(args, "SWEEP", simulatedSweep(b, dir, "etcd", n), 1)
	}
}

// simulatedSweep returns the name of a matrix of the systems and n latencies. It makes that only once.
func simulatedSweep(b *testing.B, dir, systems string, n int) string {
	name := fmt.Sprintf("sweep-%d-%d", strings.Count(systems, ",")+1, n)
	if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
		return name
	}
	var latencies []string
	for i := range n {
		latencies = append(latencies, fmt.Sprint(1000+20_000*i/n, "us")) // the same range for any n
	}
	file := "{system: " + systems + ", topology: simple, workload: uniform, fault: leader, reports: on-demand,\n" +
		"flags: {duration: 3s, rate: 30, link-latency: [" + strings.Join(latencies, ", ") + "]}}\n"
	writeInput(b, filepath.Join(dir, name+".yaml"), file)
	commandCPU(b, dir, "matrix "+name+".yaml --simulate --result-location "+name)
	return name
}

// withFile prepares a command that reads FILE.
func withFile(args string, content func(n int) string) func(*testing.B, string, int) string {
	return func(b *testing.B, dir string, n int) string {
		writeInput(b, filepath.Join(dir, "input"), content(n))
		return strings.Replace(args, "FILE", "input", 1)
	}
}

// numbered returns n copies of the text, each with its own NUMBER.
func numbered(n int, text string) string {
	var all strings.Builder
	for i := range n {
		all.WriteString(strings.ReplaceAll(text, "NUMBER", fmt.Sprintf("%04d", i)))
	}
	return all.String()
}

// listOfPairs returns the links between as many regions as have about n pairs.
func listOfPairs(n int) string {
	var list strings.Builder
	list.WriteString("from,to,rtt_ms,loss_pct\n")
	for to := 1; to*(to+1)/2 <= n; to++ {
		for from := range to {
			fmt.Fprintf(&list, "r%d,r%d,%d,%d\n", from, to, 10+from*to%90, (from+to)%3)
		}
	}
	return list.String()
}

// withExposedRuns prepares a site of n runs, each with its own password in its plan, as earlier releases wrote that.
func withExposedRuns(b *testing.B, dir string, n int) string {
	runs := fmt.Sprint("exposed-", n)
	commandCPU(b, dir, "simulate etcd simple uniform none --duration 1s --result-location original-"+runs)
	for i := range n {
		run := filepath.Join(dir, runs, fmt.Sprint(i))
		require.NoError(b, os.CopyFS(run, os.DirFS(filepath.Join(dir, "original-"+runs))))
		path := filepath.Join(run, results.PlanName)
		plan, err := os.ReadFile(path)
		before, after, found := strings.Cut(string(plan), `"client-cmd": null`)
		if !found {
			b.Fatalf("%s has no empty client-cmd: %v", path, err)
		}
		writeInput(b, path, before+`"client-cmd": ["DB_PASSWORD=`+rand.Text()+` true"]`+after)
	}
	return "site " + runs + " --output public"
}

func writeInput(b *testing.B, path, content string) {
	require.NoError(b, os.WriteFile(path, []byte(content), 0o666))
}

// commandCPU runs reckon in the directory, and returns its user and system time.
func commandCPU(b *testing.B, dir, args string) time.Duration {
	cmd := exec.Command(binary(b), strings.Fields(args)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(b, err, "reckon %s: %v\n%s", args, err, out)
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
