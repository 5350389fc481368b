package matrix

import (
	"embed"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"text/template"

	"github.com/cespare/xxhash/v2"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

//go:embed *.tmpl
var jobFiles embed.FS

// templates returns the job template of each scheduler. They are parsed on first use, because every process of a run
// is this program, and would otherwise parse them at startup.
var templates = sync.OnceValue(func() *template.Template {
	funcs := template.FuncMap{
		"scalar": yamlScalar, "quote": results.Quote, "comment": oneLineComment, "count": human.CountOf,
		"argument": podArgument,
	}
	return template.Must(template.New("").Funcs(funcs).ParseFS(jobFiles, "*.tmpl"))
})

// schedulers are the values of --submit.
var schedulers = []string{"kubernetes", "slurm"}

// A submission is a matrix that a scheduler runs in shards, one job each. Cells are independent of each
// other, so any scheduler can spread them over machines; a last job merges the results.
type submission struct {
	Scheduler string
	Shards    int
	Flags     []string // more flags of reckon matrix, one argument each: "--retry-harness=2"
	// MergeFlags are the gate's flags for reckon merge. A flag and its value are two arguments.
	MergeFlags []string
	Files      jobInputs // Slurm's machines share them, and Kubernetes' get a copy
}

// write writes the job for its scheduler: a shell script, or manifests.
func (s submission) write(w io.Writer, f *matrix.File, cells int) error {
	t := templates().Lookup(s.Scheduler + ".tmpl")
	switch {
	case t == nil:
		return fmt.Errorf("--submit: %w", flags.Suggest("scheduler", s.Scheduler, schedulers))
	case s.Shards < 1 || s.Shards > cells:
		return fmt.Errorf("--shards %d: must be from 1 to the number of cells, which is %d", s.Shards, cells)
	}
	decoded, err := human.DecodeText(f.Text)
	if err != nil {
		return fmt.Errorf("%s: %w", f.Name, err)
	}
	var embedded []embeddedFile
	if s.Scheduler == "kubernetes" {
		if embedded, err = s.Files.embed(); err != nil {
			return fmt.Errorf("--submit %s: %w", s.Scheduler, err)
		}
		s.Files.report(os.Stderr, embedded)
	}
	return t.Execute(w, map[string]any{
		"File": f.Name, "Text": string(decoded), "Name": jobName(f.Name), "Shards": s.Shards, "Cells": cells,
		"Flags": s.Flags, "Carried": embedded, "Digest": s.digest(f),
		"MergeFlags": s.MergeFlags, "MergeLine": results.ShellJoin(s.MergeFlags...),
	})
}

// podVolume is where the pods of a job mount the volume that outlasts them.
const podVolume = "/runs"

// moveToVolume turns the directories of the flags into paths of a pod. Relative ones are in its volume.
func (b *baselineFlags) moveToVolume() error {
	for _, dir := range []*string{&b.dir, &b.site} {
		given := *dir
		if given == "" {
			continue
		}
		if !path.IsAbs(given) {
			*dir = path.Join(podVolume, given)
		}
		if !strings.HasPrefix(path.Clean(*dir), podVolume+"/") {
			return fmt.Errorf("--submit kubernetes: %s is not below the volume %s, so it would end with its pod; "+
				"use a relative name such as nights", given, podVolume)
		}
	}
	return nil
}

// podArgument returns an argument of a container as YAML. Kubernetes expands no variable in it.
func podArgument(text string) string {
	return strconv.QuoteToASCII(strings.ReplaceAll(text, "$", "$$"))
}

// digest identifies what the job runs. It begins the ID of each of its submissions.
func (s submission) digest(f *matrix.File) string {
	return fmt.Sprintf("%016x", xxhash.Sum64String(fmt.Sprint(f.Sum(), s.Shards, s.Flags)))
}

var nonAlphanumeric = regexp.MustCompile(`[^a-z0-9]+`)

// jobName derives a job name that every scheduler accepts from the name of a file.
func jobName(file string) string {
	stem := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	name := "reckon-" + strings.Trim(nonAlphanumeric.ReplaceAllString(strings.ToLower(stem), "-"), "-")
	const maxLength = 40
	return strings.TrimRight(name[:min(maxLength, len(name))], "-")
}

// yamlScalar returns the text as a YAML block indented by n spaces, or as a quoted string if a block would change it.
func yamlScalar(n int, text string) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	for i, line := range lines {
		if line != "" {
			lines[i] = strings.Repeat(" ", n) + line
		}
	}
	block := "|\n" + strings.Join(lines, "\n")
	var read struct{ X string }
	err := yaml.Unmarshal([]byte("x: "+block+"\n"), &read)
	if err == nil && strings.TrimRight(read.X, "\n") == strings.TrimRight(text, "\n") {
		return block
	}
	return strconv.QuoteToASCII(text) // its escapes are YAML's too
}

// oneLineComment returns the text on one line.
func oneLineComment(text string) string {
	return strings.ReplaceAll(history.Printable(text), "\n", `\n`)
}
