package site

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// exposedSecrets returns the secrets that earlier releases recorded, and the paths of the runs and matrices that have
// them.
func exposedSecrets(x *archive.Index) (all []plan.Secrets, paths []string) {
	for _, m := range x.Matrices {
		text, _ := results.ReadRegular(filepath.Join(x.Root, m.Path, index.IndexFile)) // it was read for the list
		if secrets := plan.SecretsInIndex(text); len(secrets) > 0 {
			all = append(all, secrets)
			paths = append(paths, m.Path)
		}
	}
	for _, r := range x.Runs {
		dir, err := results.Open(filepath.Join(x.Root, r.Path))
		if err != nil { // it could not be copied either
			continue
		}
		if plan, _ := dir.ReadPlan(); plan.ExposesSecrets {
			all = append(all, plan.Secrets)
			paths = append(paths, r.Path)
			if r.Matrix != "" { // its index may quote the run
				paths = append(paths, r.Matrix)
			}
		}
	}
	return all, paths
}

// redactSecrets masks the secrets that earlier releases recorded, in the site that was written to out.
func redactSecrets(x *archive.Index, out string) error {
	secrets, exposed := exposedSecrets(x)
	if len(secrets) == 0 {
		return nil
	}
	filter := plan.NewSecretFilter(secrets...)
	isExposed := map[string]bool{}
	for _, path := range exposed {
		isExposed[filepath.Join(out, runsDir, path)] = true
	}
	var paths []string
	err := filepath.WalkDir(out, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == out {
			return err
		}
		paths = append(paths, path)
		parent := filepath.Dir(path)
		if entry.IsDir() {
			isExposed[path] = isExposed[path] || isExposed[parent]
		} else if isExposed[parent] || parent == out {
			return redactFile(path, filter)
		}
		return nil
	})
	// The name of a cell's directory has the flags that vary.
	for _, path := range slices.Backward(paths) {
		dir, name := filepath.Split(path)
		if _, gone := os.Lstat(path); err == nil && gone == nil && filter.RedactResult(name) != name {
			err = os.Rename(path, dir+filter.RedactResult(name))
		}
	}
	return err
}

// redactLogRows masks the secrets in those lines of a report's logs that a program printed.
func redactLogRows(page string, filter *plan.SecretFilter) string {
	return replaceGroups(logRow, page, func(m []string) string {
		if m[2] == results.LogReckon {
			return m[0]
		}
		return m[1] + filter.Redact(m[3]) + "</div>"
	})
}

// quotationStart matches where earlier releases began to quote a store or its client: its last words, the error of an
// operation, or a string in Go's quotes.
const quotationStart = `(?:, after: |it last printed:|the given settings: |exit status \d+: |"error":"|printed \x60` +
	`| \\"| &#34;| &quot;)`

// These match a quotation up to the end of the string, element or lines that have it.
var (
	quotedInJSON   = regexp.MustCompile(quotationStart + `(?:[^"\\]|\\.)*`)
	quotedInMarkup = regexp.MustCompile(quotationStart + `(?:[^"<\\]|\\.)*`)
	quotedInText   = regexp.MustCompile(`(?:` + quotationStart + `| ").*(?:\n    .*)*`)
)

// redactText masks the secrets in a file with that extension. A plain word without its name is masked only in
// quotations, because elsewhere it is reckon's own.
func redactText(text, extension string, filter *plan.SecretFilter) string {
	quoted := quotedInText
	switch extension {
	case ".log": // it may quote a command, or the name of a cell's directory
		return filter.HideAll(text)
	case ".json", ".jsonl":
		quoted = quotedInJSON
	case ".html", ".svg":
		quoted, text = quotedInMarkup, redactLogRows(text, filter)
	}
	return quoted.ReplaceAllStringFunc(filter.RedactResult(text), filter.Redact)
}

// redactFile masks the secrets in a file. A figure that had one loses its PDF and PNG files, which cannot be edited,
// and its LaTeX table, whose escapes hide the secret from the filter.
func redactFile(path string, filter *plan.SecretFilter) error {
	extension := filepath.Ext(path)
	if extension == ".pdf" || extension == ".png" {
		return nil
	}
	text, err := os.ReadFile(path)
	redacted := redactText(string(text), extension, filter)
	if err != nil || redacted == string(text) {
		return err
	}
	if figure, ok := strings.CutSuffix(path, ".svg"); ok {
		for _, suffix := range []string{".pdf", ".png", plotspec.TableSuffix} {
			if err := os.RemoveAll(figure + suffix); err != nil {
				return err
			}
		}
	}
	return os.WriteFile(path, []byte(redacted), 0o666)
}
