package config

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
)

// A variable has a value in which references that cannot be resolved have remained.
type variable struct {
	name string
	word
}

// variables are an environment. A later one overrides an earlier one of its name.
type variables []variable

func (all variables) lookup(name string) (value string, ok bool) {
	for _, v := range slices.Backward(all) {
		if v.name == name {
			return v.text, true
		}
	}
	return "", false
}

// words returns each variable as NAME=value.
func (all variables) words() (words []string) {
	for _, v := range all {
		words = append(words, v.name+"="+v.text)
	}
	return words
}

// latest returns each variable once, with its last value.
func (all variables) latest() (last variables) {
	index := map[string]int{}
	for _, v := range all {
		if i, seen := index[v.name]; seen {
			last[i] = v
			continue
		}
		index[v.name] = len(last)
		last = append(last, v)
	}
	return last
}

// withProblem returns the variable with an open value, which may be its own or one of the others.
func (r *reader) withProblem(v variable, problem string, others ...string) variable {
	reference := "${" + v.name + "}"
	if v.text == reference && r.open[v.name].Problem != "" {
		return v
	}
	values := distinct(append([]string{v.text}, others...))
	r.open[v.name] = Setting{Name: v.name, Values: values, Problem: problem, place: v.place}
	return variable{v.name, word{reference, v.place}}
}

var variableName = regexp.MustCompile(`^[A-Z_][A-Z0-9_]*$`)

func isAssignment(text string) bool {
	name, _, assigned := strings.Cut(text, "=")
	return assigned && variableName.MatchString(name)
}

// with appends those of the words that are assignments, as append does.
func (all variables) with(words ...word) variables {
	for _, w := range words {
		if name, value, _ := strings.Cut(w.text, "="); isAssignment(w.text) {
			all = append(all, variable{name, word{value, w.place}})
		}
	}
	return all
}

// maxValueBytes keeps a small file from growing without bounds, by variables that each have another twice.
const maxValueBytes = 64 << 10

// The references that systemd and Kubernetes replace. In both, $$ is a dollar sign.
var (
	unitReference = regexp.MustCompile(`\$\$|\$\{(\w+)\}|^\$(\w+)$`)
	podReference  = regexp.MustCompile(`\$\$|\$\((\w+)\)`)
)

// expand replaces the references to variables that are defined.
func (all variables) expand(reference *regexp.Regexp, text string) string {
	inserted := 0
	return reference.ReplaceAllStringFunc(text, func(ref string) string {
		value, ok := all.lookup(strings.Trim(ref, "${}()"))
		switch inserted += len(value); {
		case ref == "$$":
			return "$"
		case !ok || inserted > maxValueBytes:
			return ref
		}
		return value
	})
}

// readFile returns the text of a file that the configuration names. It reports false if that is missing, which is an
// error unless the file is optional.
func (r *reader) readFile(path word, isOptional bool) (string, bool) {
	if !r.mayNest(path.place) {
		return "", false
	}
	content, err := r.around.ReadFile(path.text)
	switch isMissing := errors.Is(err, fs.ErrNotExist); {
	case isMissing && isOptional:
		r.config.Absent = append(r.config.Absent, fmt.Sprintf("%s on %v does not exist", path.text, path.place))
		return "", false
	case isMissing:
		r.fail(path.place, "%s does not exist; copy it to this machine, and write its path there", path.text)
		return "", false
	}
	var decoded string
	if err == nil {
		decoded, err = decode(content)
	}
	if err != nil {
		r.fail(path.place, "%s: %v", path.text, err)
	}
	return decoded, err == nil
}
