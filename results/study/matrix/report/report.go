// Package report renders an index of a matrix: CSV for data tools, JUnit's XML and Markdown for CI
// services, and an HTML page for people. It reads no files.
package report

import (
	"io"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// A File is a rendering of an index, and its name in the matrix's directory.
type File struct {
	Name   string
	Render func(*index.Index) ([]byte, error)
}

// A Rendering is the result of a matrix as an extension shows it, in place of the table.
type Rendering struct {
	Files   []File
	Print   func(io.Writer) // for the terminal
	Verdict results.Status
	Resume  string // the command that continues the matrix, without its directory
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
		return "reckon matrix --simulate " + results.Quote(x.File)
	}
	return "reckon matrix " + results.Quote(x.File)
}
