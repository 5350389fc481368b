package matrix

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// readMasked reads a user's matrix file, and hands its secrets to the runner.
func (m *matrixCall) readMasked(path string) (f *matrix.File, err error) {
	if f, err = matrix.Read(path); err != nil {
		return nil, err
	}
	if f, err = f.Masked(); err != nil {
		return nil, err
	}
	m.runner.Secrets = f.Secrets
	return f, nil
}

// JoinSecrets completes the runner's secrets with those of the matrix's private file, and stores them all there. It
// returns an error if a cell that is still to run lacks one.
func (r *Runner) JoinSecrets(dir *campaign.Dir) error {
	secrets := results.ReadSecrets(dir.Path())
	maps.Copy(secrets, r.Secrets)
	if len(r.Secrets) > 0 {
		if err := results.WritePrivate(dir.Path(), nil, secrets); err != nil {
			return cli.HarnessError(err)
		}
	}
	masker := secrets.Masker()
	for _, c := range slices.Concat(dir.Index.Cells, index.Cells(dir.Index.OtherCells)) {
		masker.MaskFlags(c.Flags) // an earlier release stored them unmasked
		if _, err := secrets.Reveal(c.Flags); err != nil && c.Pending() && dir.Index.Shard.Has(c.Cell) {
			return fmt.Errorf("cell %d: %w: the matrix has no %s with it; "+
				"name your original matrix file beside --resume", c.Number, err, plan.PrivateFile)
		}
	}
	r.Secrets = secrets
	return nil
}

// checkNoSecretIsEmbedded returns an error if the job for the planned cells would contain a secret.
func (s submission) checkNoSecretIsEmbedded(f *matrix.File, cells []*matrix.Cell) error {
	if s.Scheduler != "kubernetes" { // Slurm's machines read the files themselves
		return nil
	}
	var file, where string
	if len(f.Secrets) > 0 {
		file = f.Name
	}
	for _, c := range cells {
		p := c.Plan()
		names := c.Flags["program"]
		if p != nil && len(names) == 1 && isFile(names[0]) && !filepath.IsAbs(names[0]) &&
			plan.HasSecret("program", p.Flags["program"][0]) {
			file = cmp.Or(file, names[0])
		}
	}
	for _, name := range embeddedComposeFiles(f, cells) {
		if setting := secretSetting(name); setting != "" && file == "" {
			file = name
			where = " (" + setting + ")"
		}
	}
	if file != "" {
		return fmt.Errorf("--submit kubernetes: %s has a password, token or key%s, and the job would embed that file; "+
			"let the program read the secret from a file in its pod", file, where)
	}
	return nil
}

// embeddedComposeFiles returns the files of --compose that a job embeds, and the files that these may include.
func embeddedComposeFiles(f *matrix.File, cells []*matrix.Cell) (names []string) {
	for _, c := range cells {
		names = append(names, c.Flags["compose"]...)
	}
	if len(names) == 0 {
		return nil
	}
	return slices.DeleteFunc(cleanPaths(append(names, findJobInputs(f, cells).indirect...)), filepath.IsAbs)
}

// secretSetting returns the first setting with a secret in a Compose file, masked, or "".
func secretSetting(name string) string {
	content, _ := flags.ReadFile(name, maxEmbeddedBytes) // a job embeds no file that cannot be read
	decoder := yaml.NewDecoder(bytes.NewReader(content))
	for {
		var document yaml.Node
		if decoder.Decode(&document) != nil {
			return ""
		}
		if setting := plan.SecretSetting(stringsAsJSON(&document)); setting != "" {
			return setting
		}
	}
}

// variableDefault matches ${NAME:-default} and ${NAME-default}.
var variableDefault = regexp.MustCompile(`\$\{\w+:?-([^{}]*)\}`)

// composeValue returns a scalar as a container gets it, with the defaults of its variables.
func composeValue(n *yaml.Node) string {
	if n.ShortTag() == "!!null" {
		return ""
	}
	value := strings.ReplaceAll(n.Value, "$$", "$")
	for variableDefault.MatchString(value) { // they nest
		value = variableDefault.ReplaceAllString(value, "$1")
	}
	return value
}

// stringsAsJSON returns the node in the form of JSON, in which every scalar is a string. It keeps the order.
func stringsAsJSON(n *yaml.Node) string {
	if n.Kind == yaml.AliasNode && n.Alias.Kind == yaml.ScalarNode {
		n = n.Alias
	}
	if n.Kind == yaml.ScalarNode {
		encoded, _ := json.Marshal(composeValue(n)) // it is a string
		return string(encoded)
	}
	var b strings.Builder
	for i, child := range n.Content {
		separator := ","
		if n.Kind == yaml.MappingNode && i%2 == 1 {
			separator = ":"
		}
		b.WriteString(separator + stringsAsJSON(child))
	}
	return "[" + b.String() + "]"
}
