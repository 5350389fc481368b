package matrix

import (
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// maxEmbeddedBytes bounds the total size of the files in a ConfigMap. kubectl apply copies them, in base64, into an
// annotation that holds at most 256 KiB.
const maxEmbeddedBytes = 180 << 10

// An embeddedFile is a file in a ConfigMap. Data is in base64.
type embeddedFile struct{ Path, Data string }

// jobInputs has the files that the runs of a matrix need, by what a Kubernetes job does with them.
type jobInputs struct {
	required []string // a job that cannot embed one is refused
	configs  []string // of --etcd-config; embedded if possible
	indirect []string // those that other files name, such as traces; embedded if possible
	others   []string // programs, snapshots, and files that may hold secrets; never embedded
}

// findJobInputs returns the files of the cells, which must have been planned by this process.
func findJobInputs(f *matrix.File, cells []*matrix.Cell) jobInputs {
	public, secret := flags.Opened()
	in := jobInputs{required: matrix.Files(cells)}
	in.others = slices.DeleteFunc(secret, func(name string) bool { return !isFile(name) }) // .env is optional
	in.indirect = slices.DeleteFunc(public, func(name string) bool { return name == f.Name })
	seen := map[*plan.Plan]bool{} // repeats share their plan
	for _, c := range cells {
		p := c.Plan()
		if seen[p] {
			continue
		}
		seen[p] = true
		if p.Import != nil && p.Import.Flag != "compose" { // a Compose file is among the required ones
			in.configs = append(in.configs, p.Import.File)
		}
		_, program, _ := strings.Cut(c.Args.System, "@")
		for _, name := range slices.Concat(conditions.FileValues(c.Flags), conditions.NamesInCommands(p), []string{program}) {
			if !filepath.IsAbs(name) && isFile(name) {
				in.others = append(in.others, name)
			}
		}
	}
	in.configs = cleanPaths(in.configs)
	return in
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir()
}

func cleanPaths(names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, filepath.Clean(name))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// embed reads the required files, and then those of the configurations and indirect files that fit.
func (in jobInputs) embed() ([]embeddedFile, error) {
	names := cleanPaths(in.required)
	all, err := readEmbeddedFiles(names)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Concat(in.configs, cleanPaths(in.indirect)) {
		if slices.Contains(names, name) {
			continue
		}
		if more, err := readEmbeddedFiles(append(names, name)); err == nil { // else report names it
			names = append(names, name)
			all = more
		}
	}
	return all, nil
}

// report prints which configurations the job embeds, and which files it lacks.
func (in jobInputs) report(w io.Writer, embedded []embeddedFile) {
	var configs, lacking []string
	for _, name := range cleanPaths(slices.Concat(in.configs, in.indirect, in.others)) {
		isEmbedded := slices.ContainsFunc(embedded, func(f embeddedFile) bool { return f.Path == name })
		switch {
		case !isEmbedded:
			lacking = append(lacking, name)
		case slices.Contains(in.configs, name):
			configs = append(configs, name)
		}
	}
	if len(configs) > 0 {
		fmt.Fprintf(w, "note: the job embeds the configuration %s, with any password in it\n",
			history.Printable(strings.Join(configs, ", ")))
	}
	if len(lacking) > 0 {
		fmt.Fprintf(w, "warning: the job also needs %s; put each in the image with any Compose file that uses it, "+
			"and name them by absolute paths\n", history.Printable(strings.Join(lacking, ", ")))
	}
}

// readEmbeddedFiles reads the named files. It skips absolute paths, which refer to the container image.
func readEmbeddedFiles(names []string) (all []embeddedFile, err error) {
	size := 0
	for _, name := range names {
		if filepath.IsAbs(name) {
			continue
		}
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("the matrix names %s: want a file below this directory, or the absolute path of one in the image", name)
		}
		b, err := flags.ReadFile(name, maxEmbeddedBytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w; larger files belong in the image, with an absolute path", name, err)
		}
		if size += len(b); size > maxEmbeddedBytes {
			return nil, fmt.Errorf("the files that the matrix names have more than %s bytes: put some in the image, "+
				"and name them by absolute paths", human.Count(maxEmbeddedBytes))
		}
		all = append(all, embeddedFile{filepath.Clean(name), base64.StdEncoding.EncodeToString(b)})
	}
	return all, nil
}
