package site

import (
	"bytes"
	"cmp"
	"io"
	"os"
	"path/filepath"
	"strings"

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

// redactVersions removes the short hashes of private files from the named files in the copy of a matrix. A figure that
// had one loses its PDF and PNG files, which cannot be edited.
func redactVersions(copied, matrix string, names []string) error {
	replacer := conditions.RedactVersions(filepath.Join(matrix, index.CellsDir))
	if replacer == nil {
		return nil
	}
	for _, name := range names {
		extension := filepath.Ext(name)
		isPicture := extension == ".pdf" || extension == ".png"
		path := filepath.Join(copied, name)
		text, err := os.ReadFile(path)
		if err != nil {
			continue // it was not there to copy
		}
		if isPicture {
			source := strings.TrimSuffix(name, extension) + ".svg"
			text, _ = results.ReadRegular(filepath.Join(matrix, source)) // reckon draws no figure without it
		}
		newName, newText := replacer.Replace(name), replacer.Replace(string(text))
		if newName == name && newText == string(text) {
			continue
		}
		err = os.Remove(path)
		if !isPicture {
			err = cmp.Or(err, os.WriteFile(filepath.Join(copied, newName), []byte(newText), 0o666))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
