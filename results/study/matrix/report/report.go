// Package report renders an index of a matrix: CSV for data tools, JUnit's XML and Markdown for CI
// services, and an HTML page for people. It reads no files.
package report

import (
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A File is a rendering of an index, and its name in the matrix's directory.
type File struct {
	Name   string
	Render func(*index.Index) ([]byte, error)
}

// Files returns all renderings. Those for people show the table.
func Files(t *Table) []File {
	return []File{
		{index.CSVFile, CSV}, {index.JUnitFile, jUnit},
		{index.SummaryFile, func(x *index.Index) ([]byte, error) { return markdownWith(x, t), nil }},
		{index.PageFile, func(x *index.Index) ([]byte, error) { return pageWith(x, t) }},
	}
}

// title returns the command that made the matrix.
func title(x *index.Index) string {
	if x.Simulated {
		return "reckon matrix --simulate " + x.File
	}
	return "reckon matrix " + x.File
}
