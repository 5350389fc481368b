package lab

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// consoleName is the file with what the machine's kernel printed.
const consoleName = "console.txt"

// A record lists everything that a run in the lab depends on. Two runs with equal records produce identical files.
type record struct {
	Seed      uint64   `json:"seed"`
	Program   string   `json:"program_sha256"`
	Kernel    string   `json:"kernel"`
	Files     string   `json:"kernel_sha256"`
	QEMU      string   `json:"qemu"`
	Machine   []string `json:"machine"` // QEMU's arguments
	Arguments []string `json:"arguments"`
	Suite     string   `json:"debian"`
	Memory    int      `json:"memory_mib"`
	// Touched lists the commands typed at the prompt that changed the run. Its seed alone does not reproduce it then.
	Touched []string `json:"touched,omitempty"`
}

// A host records what a run cost on the host machine, and the digests of its files. It is stored beside the run's
// directory, because that must be identical for two runs of one seed.
type host struct {
	Started time.Time         `json:"started"`
	Wall    float64           `json:"wall_s"`
	CPU     float64           `json:"cpu_s"`      // of QEMU
	Boot    float64           `json:"boot_cpu_s"` // the part of CPU spent booting; 0 if an earlier run had booted
	Load    string            `json:"load_average"`
	Guest   float64           `json:"guest_s"`
	Idle    float64           `json:"guest_idle_s"`
	Digest  string            `json:"digest"` // of all files
	Files   map[string]string `json:"files"`  // SHA-256 of each
}

// saveRun writes the run's files to a new directory, or returns nil if there are none.
func saveRun(p *plan.Plan, o Options, out lab.Outcome) (dir *results.Dir, err error) {
	if len(out.Files) == 0 || !bytes.Contains(out.Files[:min(len(out.Files), 4096)], []byte(guestRunDir+"/")) {
		return nil, nil
	}
	if dir, err = launch.Create(p, o.Location); err != nil {
		return nil, err
	}
	err = errors.Join(unpack(out.Files, dir.Path()), os.WriteFile(dir.Path(consoleName), out.Console, 0o666))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("bring the run back: %w", err), os.RemoveAll(dir.Path()))
	}
	return dir, nil
}

// unpack extracts the files below guestRunDir from a tar archive into the directory to.
func unpack(files []byte, to string) error {
	root, err := os.OpenRoot(to)
	if err != nil {
		return err
	}
	defer root.Close()
	t := tar.NewReader(bytes.NewReader(files))
	for {
		h, err := t.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		name, ours := strings.CutPrefix(strings.TrimSuffix(h.Name, "/"), guestRunDir+"/")
		if !ours {
			continue
		}
		if err := unpackOne(root, name, h, t); err != nil {
			return err
		}
	}
}

func unpackOne(root *os.Root, name string, h *tar.Header, content io.Reader) error {
	switch h.Typeflag {
	case tar.TypeDir:
		return root.Mkdir(name, 0o777)
	case tar.TypeSymlink:
		return root.Symlink(h.Linkname, name)
	case tar.TypeReg:
		f, err := root.Create(name)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, content)
		return errors.Join(err, f.Close(), root.Chtimes(name, h.ModTime, h.ModTime))
	}
	return nil
}

func newRecord(m lab.Machine, o Options) (record, error) {
	version, err := lab.Version()
	return record{
		Seed: m.Seed, Program: fmt.Sprintf("%x", sha256.Sum256(m.Program)), Kernel: m.Kernel.Release, Files: m.Kernel.Digest,
		QEMU: version, Machine: m.Arguments(), Suite: o.Suite, Memory: o.Memory,
		Arguments: plan.Secrets{}.MaskArguments(m.Args),
	}, err
}

// writeHost writes the digests of the run's files, and what the run cost, beside its directory.
func writeHost(dir *results.Dir, began time.Time, out lab.Outcome) (h host, err error) {
	load, _ := os.ReadFile("/proc/loadavg")
	h = host{
		Started: began, Wall: time.Since(began).Seconds(), CPU: out.CPU.Seconds(), Boot: out.Boot.Seconds(),
		Load:  strings.TrimSpace(string(load)),
		Guest: out.Up.Seconds(), Idle: out.Idle.Seconds(),
	}
	if h.Digest, h.Files, err = digest(dir.Path()); err != nil {
		return h, err
	}
	return h, writeJSON(launch.LabHostFile(dir.Path()), h)
}

// digest returns the SHA-256 of each file below the directory, and one over all of them.
func digest(dir string) (all string, files map[string]string, err error) {
	files = map[string]string{}
	h := sha256.New()
	err = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error { // in the order of names
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(dir, path)
		files[name] = fmt.Sprintf("%x", sha256.Sum256(b))
		fmt.Fprintf(h, "%s  %s\n", files[name], name)
		return err
	})
	return fmt.Sprintf("%x", h.Sum(nil)), files, err
}

func writeJSON(path string, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(path, append(b, '\n'), 0o666)
}
