package launch

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// CheckUnused returns an error if --result-location names a path that exists. why is the reason that the error gives.
// An empty location is accepted.
func CheckUnused(location, why string) error {
	if _, err := os.Lstat(location); location != "" && err == nil {
		return fmt.Errorf("--result-location %s: it exists; %s", location, why)
	}
	return nil
}

// Place returns the directory that --result-location names, or else runs/TIME-NAME.
func Place(location, name string) string {
	return cmp.Or(location, filepath.Join("runs", time.Now().Format("20060102-150405")+"-"+name))
}

// InPath returns the arguments in a form that suits a directory name.
func InPath(args string) string {
	return strings.NewReplacer(" ", "-", ",", "+", "/", "_").Replace(args)
}

// ShortSystem shortens the path in a system argument NAME@PATH to its last element.
func ShortSystem(system string) string {
	if name, argument, ok := strings.Cut(system, "@"); ok {
		return name + "@" + filepath.Base(argument)
	}
	return system
}

// Create makes the run's directory: the location, or runs/TIME-ARGUMENTS if that is empty, with a
// number appended where that is taken.
func Create(p *plan.Plan, location string) (*results.Dir, error) {
	if location != "" {
		return results.Create(location)
	}
	short := p.Args
	short.System = ShortSystem(short.System)
	base := Place("", InPath(short.String()))
	path := base
	for i := 2; ; i++ {
		dir, err := results.Create(path)
		if _, serr := os.Lstat(path); err == nil || serr != nil || i > 100 {
			return dir, err
		}
		path = fmt.Sprintf("%s-%d", base, i) // taken
	}
}

// LabHostFile returns the file beside a run of the lab that has its digests, and what it cost the real machine.
func LabHostFile(dir string) string { return filepath.Clean(dir) + ".host.json" }
