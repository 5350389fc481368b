package shell

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// complete returns the candidates for the word that follows before.
func (s *Shell) complete(before []string, last string) []string {
	if s.host(before[0]) != nil {
		if len(before) == 1 && !strings.Contains(last, "/") {
			return completePrograms(last)
		}
		return slices.Concat(s.hostNames(""), completeFiles(last))
	}
	switch before[0] {
	case "kill", "pause", "start", "resume":
		return s.nodesFor(before[0])
	case "heal":
		if len(before) < 3 {
			return s.hostNames("")
		}
	case "cut":
		switch len(before) {
		case 1:
			return s.hostNames("")
		case 2:
			return append(s.hostNames(""), "--link-down")
		}
		return []string{"--one-way", "--reset"}
	case "shape":
		if len(before) < 3 {
			return s.hostNames("")
		}
		var parts []string
		for _, p := range link.ShapeParts() {
			parts = append(parts, p+"=")
		}
		return append(parts, "--one-way")
	case "pcap":
		if len(before) == 1 {
			return s.hostNames("")
		}
		return append(completeFiles(last), "stop")
	}
	return nil
}

// nodesFor returns the nodes on which the command would have an effect.
func (s *Shell) nodesFor(command string) (names []string) {
	state := reckon.Dead
	held := command == "start" || command == "resume"
	if command == "pause" || command == "resume" {
		state = reckon.Paused
	}
	for _, n := range s.hostNames("member") {
		if (s.holds[hold{n, state}] != nil) == held {
			names = append(names, n)
		}
	}
	return names
}

// completeFiles returns the paths that begin with the prefix; those of directories end with a slash.
func completeFiles(prefix string) (paths []string) {
	dir, name := filepath.Split(prefix)
	entries, _ := os.ReadDir(filepath.Clean("./" + dir)) // an unreadable directory has no completions
	if filepath.IsAbs(prefix) {
		entries, _ = os.ReadDir(dir)
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), name) {
			continue
		}
		path := dir + e.Name()
		if e.IsDir() {
			path += "/"
		}
		paths = append(paths, path)
	}
	return paths
}

// completePrograms returns the programs on the PATH that begin with the prefix.
func completePrograms(prefix string) (names []string) {
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		entries, _ := os.ReadDir(dir) // as a shell would
		for _, e := range entries {
			if strings.HasPrefix(e.Name(), prefix) && !e.IsDir() {
				names = append(names, e.Name())
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
