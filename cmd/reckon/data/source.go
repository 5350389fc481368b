package data

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/workloads/data/config"
	"github.com/reckon-bench/reckon/workloads/data/disk"
)

// A treeSource selects the file systems that a command works on, by a configuration file and flags that override it.
type treeSource struct {
	file     string
	host     string
	settings []config.Setting
}

func (s *treeSource) bind(fs *pflag.FlagSet) {
	fs.StringVar(&s.file, "config", "", "YAML file of the file systems' parameters, which flags override")
	fs.StringVar(&s.host, "host", "", "only this of several file systems, e.g. host3")
	for _, p := range config.Parameters() {
		fs.Var(&parameterFlag{p.Name, s}, strings.ReplaceAll(p.Name, "_", "-"), p.Usage)
	}
}

// isSet reports whether a configuration file or any parameter was given.
func (s *treeSource) isSet() bool { return s.file != "" || len(s.settings) > 0 }

const maxConfigBytes = 16 << 20

// read returns the configuration, narrowed to --host if that is set.
func (s *treeSource) read() (f config.File, err error) {
	if s.file == "" {
		f, err = config.Default(s.settings)
	} else {
		text, readErr := flags.ReadFile(s.file, maxConfigBytes)
		if readErr != nil {
			return f, fmt.Errorf("read configuration: open %s: %w", s.file, readErr)
		}
		parse := func(text []byte) (config.File, error) { return config.Parse(text, s.settings) }
		if f, err = input.ReadYAML(text, parse); err != nil {
			err = fmt.Errorf("read configuration %s: %w", s.file, err)
		}
	}
	if err != nil || s.host == "" {
		return f, err
	}
	for _, h := range f.Hosts {
		if h.Name == s.host {
			f.Hosts = []config.Host{h}
			otherHost := func(e config.Expectation) bool { return e.Host != h.Name }
			f.Expectations = slices.DeleteFunc(f.Expectations, otherHost)
			return f, nil
		}
	}
	return f, fmt.Errorf("--host %s: must be one of host1 to host%d", s.host, len(f.Hosts))
}

// hosts returns the selected file systems.
func (s *treeSource) hosts() ([]config.Host, error) {
	f, err := s.read()
	return f.Hosts, err
}

// A parameterFlag overrides one parameter of the configuration.
type parameterFlag struct {
	name string
	s    *treeSource
}

func (p *parameterFlag) Type() string   { return "value" }
func (p *parameterFlag) String() string { return "" }

func (p *parameterFlag) Set(value string) error {
	p.s.settings = append(p.s.settings, config.Setting{Name: p.name, Value: value})
	return nil
}

// A treeDir is a directory with the file system that it holds or is going to hold.
type treeDir struct {
	config.Host
	dir string
}

// configuredDirs assigns the configured file systems to directories: a single one to dir itself, and several
// to one subdirectory each.
func (s *treeSource) configuredDirs(dir string) (all []treeDir, err error) {
	hosts, err := s.hosts()
	if err != nil {
		return nil, err
	}
	for _, h := range hosts {
		p := treeDir{h, filepath.Join(dir, h.Name)}
		if len(hosts) == 1 && s.host == "" {
			p.dir = dir
		}
		all = append(all, p)
	}
	return all, nil
}

// A labelledDir is a directory that has a label.
type labelledDir struct {
	treeDir
	label disk.Label
	err   error // why the label cannot be read
}

func readLabelledDir(name, dir string) labelledDir {
	l, err := disk.ReadLabel(dir)
	return labelledDir{treeDir{config.Host{Name: name, Spec: l.Spec}, dir}, l, err}
}

// findLabels returns dir itself if it has a label, and otherwise the selected host directories that have one.
func (s *treeSource) findLabels(dir string) (all []labelledDir, err error) {
	single := readLabelledDir(".", dir)
	if single.err == nil {
		return []labelledDir{single}, nil
	}
	if !errors.Is(single.err, fs.ErrNotExist) {
		return nil, single.err
	}
	names := labelledHosts(dir)
	if len(names) == 0 {
		return nil, single.err
	}
	for _, name := range names {
		if s.host == "" || s.host == name {
			all = append(all, readLabelledDir(name, filepath.Join(dir, name)))
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("--host %s: no such host among the %d trees in %s", s.host, len(names), dir)
	}
	return all, nil
}

// labelledHosts returns the names of the host directories in dir that have a label, in order.
func labelledHosts(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // the caller reports that no label was found
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), "host") {
			continue
		}
		if _, err := os.Lstat(filepath.Join(dir, e.Name(), disk.LabelName)); err == nil {
			names = append(names, e.Name())
		}
	}
	slices.SortFunc(names, compareHosts)
	return names
}

// compareHosts orders names so that host2 comes before host10.
func compareHosts(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

// labelledDirs is findLabels for commands that need every label.
func (s *treeSource) labelledDirs(dir string) (all []treeDir, labels []disk.Label, err error) {
	found, err := s.findLabels(dir)
	if err != nil {
		return nil, nil, err
	}
	for _, d := range found {
		if d.err != nil {
			return nil, nil, d.err
		}
		all = append(all, d.treeDir)
		labels = append(labels, d.label)
	}
	return all, labels, nil
}
