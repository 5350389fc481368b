package conditions

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// ExplainMissing adds a hint to an error about a path that the file names, if that exists only beside the file.
func ExplainMissing(err error, file string) error {
	if err == nil {
		return nil
	}
	text, _ := results.ReadRegular(file) // a pipe has nothing beside it
	values := strings.FieldsFunc(string(text), func(r rune) bool { return strings.ContainsRune("\r\n[]{},:@#\"'", r) })
	for _, value := range values {
		for _, name := range append(strings.Fields(value), strings.Trim(value, "- \t")) {
			beside := filepath.Join(filepath.Dir(file), name)
			if beside == filepath.Clean(file) || !isAbout(err, name) {
				continue
			}
			_, errHere := os.Stat(name)
			_, errBeside := os.Stat(beside)
			if errors.Is(errHere, fs.ErrNotExist) && errBeside == nil {
				return fmt.Errorf("%w; %s is beside %s, but paths are relative to the working directory: "+
					"write %s, or run reckon in %s", err, name, filepath.Base(file), beside, filepath.Dir(file))
			}
		}
	}
	return err
}

// isAbout reports whether the name looks like a relative path, and the error mentions its file.
func isAbout(err error, name string) bool {
	isRelativePath := strings.ContainsAny(name, "./") && !filepath.IsAbs(name)
	return isRelativePath && strings.Contains(err.Error(), filepath.Base(name))
}
