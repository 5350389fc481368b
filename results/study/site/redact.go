package site

import (
	"bytes"
	"io"
	"path/filepath"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// withoutSecretHashes returns the content of the file at the path, without the hashes that earlier releases wrote.
func withoutSecretHashes(path string, content io.ReadSeeker) (io.ReadSeeker, error) {
	dir, name := filepath.Split(path)
	switch name {
	case results.PlanName:
		text, err := io.ReadAll(content)
		if err == nil {
			text, err = conditions.RedactPlan(text, dir)
		}
		return bytes.NewReader(text), err
	case index.PageFile, index.IndexFile, index.JUnitFile, index.SummaryFile:
		text, err := io.ReadAll(content)
		return bytes.NewReader(conditions.RedactNotes(text, filepath.Join(dir, index.CellsDir))), err
	}
	return content, nil
}
