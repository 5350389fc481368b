package site

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A publisher removes what earlier releases should not have recorded: secrets, their hashes, and the output of users'
// programs. Everything that the server sends, and that Export writes, passes through it. Its names are paths below the
// index's root, with slashes. It is safe for concurrent use.
type publisher struct {
	root           string
	sources        map[string]*source // by path: all matrices, and the runs that expose secrets
	exposed        map[string]bool    // the runs and matrices whose files may have secrets
	filter         *plan.SecretFilter // nil if there are none
	quotesPrograms bool               // a list may quote a user's program
}

// A source is what was read of a run or a matrix.
type source struct {
	stamp   archive.Stamp
	secrets plan.Secrets
	// versions returns the result of conditions.RedactVersions. It is nil for a run.
	versions func() *strings.Replacer
}

// newPublisher returns the publisher of the index. It reads only what has changed since the earlier one.
func newPublisher(x *archive.Index, earlier *publisher) *publisher {
	p := &publisher{root: x.Root, sources: map[string]*source{}, exposed: map[string]bool{}}
	add := func(name string, stamp archive.Stamp, read func(dir string) *source) {
		s := earlier.sources[name]
		if s == nil || s.stamp != stamp {
			s = read(filepath.Join(x.Root, name))
			s.stamp = stamp
		}
		p.sources[name] = s
		p.exposed[name] = len(s.secrets) > 0
	}
	for _, m := range x.Matrices {
		add(m.Path, m.File, readMatrixSource)
	}
	for _, r := range x.Runs {
		p.quotesPrograms = p.quotesPrograms || r.RunsUserPrograms
		if !r.ExposesSecrets {
			continue
		}
		add(r.Path, r.File, func(dir string) *source { return &source{secrets: readPlan(dir).Secrets} })
		if r.Matrix != "" { // its index may quote the run
			p.exposed[r.Matrix] = true
		}
	}
	if slices.EqualFunc(p.secrets(), earlier.secrets(), maps.Equal) {
		p.filter = earlier.filter
	} else {
		p.filter = plan.NewSecretFilter(p.secrets()...)
	}
	return p
}

func readMatrixSource(dir string) *source {
	text, _ := results.ReadRegular(filepath.Join(dir, index.IndexFile)) // it was read for the list
	return &source{
		secrets: plan.SecretsInIndex(text),
		versions: sync.OnceValue(func() *strings.Replacer {
			return conditions.RedactVersions(filepath.Join(dir, index.CellsDir))
		}),
	}
}

// secrets returns those of the matrices first, because their masks tell the cells apart.
func (p *publisher) secrets() []plan.Secrets {
	var ofMatrices, ofRuns []plan.Secrets
	for _, name := range slices.Sorted(maps.Keys(p.sources)) {
		switch s := p.sources[name]; {
		case len(s.secrets) == 0:
		case s.versions != nil:
			ofMatrices = append(ofMatrices, s.secrets)
		default:
			ofRuns = append(ofRuns, s.secrets)
		}
	}
	return append(ofMatrices, ofRuns...)
}

// errWithheld is the error of a file that has a secret, and cannot be edited.
var errWithheld = errors.New("the file is not published")

// publish returns the public content of a file.
func (p *publisher) publish(name string, content io.ReadSeeker) (io.ReadSeeker, error) {
	if p.isCopyOfEditedFigure(name) {
		return nil, errWithheld
	}
	if extension := path.Ext(name); extension == ".pdf" || extension == ".png" {
		return content, nil
	}
	stored := filepath.Join(p.root, name)
	content, err := withoutSecretHashes(stored, content)
	if err != nil {
		return nil, err
	}
	content, err = withoutOutput(stored, content)
	if err != nil || !p.mayHaveSecrets(name) {
		return content, err
	}
	text, err := io.ReadAll(content)
	return strings.NewReader(p.withoutSecrets(name, string(text))), err
}

// publishPage returns the public text of a page about many runs.
func (p *publisher) publishPage(page []byte) []byte {
	text := string(page)
	if p.quotesPrograms { // the lists have the reasons of verdicts
		text = outputRemover{}.editMarkup(text)
	}
	if p.filter != nil {
		text = redactText(text, ".html", p.filter)
	}
	return []byte(text)
}

func (p *publisher) mayHaveSecrets(name string) bool {
	return p.isExposed(name) || p.versionsFor(name) != nil
}

func (p *publisher) withoutSecrets(name, text string) string {
	if versions := p.versionsFor(name); versions != nil {
		text = versions.Replace(text)
	}
	if p.isExposed(name) {
		text = redactText(text, path.Ext(name), p.filter)
	}
	return text
}

// isExposed reports whether the file belongs to a run or a matrix that has secrets.
func (p *publisher) isExposed(name string) bool {
	for name != "." && !p.exposed[name] {
		name = path.Dir(name)
	}
	return p.exposed[name] && p.filter != nil
}

// versionsFor returns what replaces the short hashes of private files in a matrix's own file or figure, or nil.
func (p *publisher) versionsFor(name string) *strings.Replacer {
	dir := path.Dir(name)
	if path.Base(dir) == results.PlotsDir {
		dir = path.Dir(dir)
	}
	if s := p.sources[dir]; s != nil && s.versions != nil {
		return s.versions()
	}
	return nil
}

// isCopyOfEditedFigure reports whether the file is another form of a figure that has a secret. A PDF or a PNG cannot be
// edited, and the escapes of a LaTeX table hide the secret from the filter.
func (p *publisher) isCopyOfEditedFigure(name string) bool {
	for _, suffix := range []string{".pdf", ".png", plotspec.TableSuffix} {
		if figure, ok := strings.CutSuffix(name, suffix); ok && p.mayHaveSecrets(name) {
			return p.hasSecret(figure+".svg") || p.hasSecret(figure+plotspec.TotalsSuffix+".csv")
		}
	}
	return false
}

// hasSecret reports whether the text file exists, and must be edited before it is published.
func (p *publisher) hasSecret(name string) bool {
	text, _ := results.ReadRegular(filepath.Join(p.root, name))
	return p.withoutSecrets(name, string(text)) != string(text)
}

// publicName returns the name under which a file is published. That of a cell's directory has the flags that vary.
func (p *publisher) publicName(name string) string {
	parts := strings.Split(name, "/")
	if versions := p.versionsFor(name); versions != nil {
		parts[len(parts)-1] = versions.Replace(path.Base(name))
	}
	for i, part := range parts {
		if p.filter != nil {
			parts[i] = p.filter.RedactResult(part)
		}
	}
	return strings.Join(parts, "/")
}

// storedName reverses publicName. It leaves a name as it is if no file has it.
func (p *publisher) storedName(public string) string {
	if !fs.ValidPath(public) {
		return public
	}
	root, err := os.OpenRoot(p.root)
	if err != nil {
		return public
	}
	defer root.Close()
	name := "."
	for part := range strings.SplitSeq(public, "/") {
		dir := name
		name = path.Join(dir, part)
		if _, err := root.Lstat(name); err == nil {
			continue
		}
		if info, err := root.Stat(dir); err != nil || !info.IsDir() { // opening a pipe would wait for a writer
			continue
		}
		entries, _ := fs.ReadDir(root.FS(), dir) // the caller fails to open the file
		for _, e := range entries {
			if candidate := path.Join(dir, e.Name()); path.Base(p.publicName(candidate)) == part {
				name = candidate
			}
		}
	}
	return name
}
