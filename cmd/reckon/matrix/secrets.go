package matrix

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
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
	for _, c := range slices.Concat(dir.Index.Cells, index.Cells(dir.Index.OtherCells)) {
		secrets.MaskFlags(c.Flags) // an earlier release stored them unmasked
		if _, err := secrets.Reveal(c.Flags); err != nil && c.Pending() && dir.Index.Shard.Has(c.Cell) {
			return fmt.Errorf("cell %d: %w: the matrix has no %s with it; "+
				"name your original matrix file beside --resume", c.Number, err, plan.PrivateFile)
		}
	}
	r.Secrets = secrets
	return nil
}

// checkNoSecretIsEmbedded returns an error if the job for the planned cells would contain a secret.
func (j submission) checkNoSecretIsEmbedded(f *matrix.File, cells []*matrix.Cell) error {
	if j.Scheduler != "kubernetes" { // Slurm's machines read the files themselves
		return nil
	}
	var file string
	if len(f.Secrets) > 0 {
		file = f.Name
	}
	for _, c := range cells {
		p, names := c.Plan(), c.Flags["program"]
		if p != nil && len(names) == 1 && isFile(names[0]) && !filepath.IsAbs(names[0]) &&
			plan.HasSecret("program", p.Flags["program"][0]) {
			file = cmp.Or(file, names[0])
		}
	}
	if file != "" {
		return fmt.Errorf("--submit kubernetes: %s has a password, token or key, and the job would embed that file; "+
			"let the program read the secret from a file in its pod", file)
	}
	return nil
}
