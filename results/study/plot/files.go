package plot

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// write writes the chart as SVG, PDF and PNG, its tables as CSV and LaTeX, and its caption. It returns the path of the
// SVG file.
func (s *sheet) write(dir string, safeCells bool) (string, error) {
	path := filepath.Join(dir, s.chart.Name)
	if err := s.checkReplaceable(path); err != nil {
		return "", err
	}
	for _, kind := range []string{"svg", "pdf", "png"} {
		b, err := s.chart.Draw(kind)
		if err == nil {
			err = results.WriteFile(path+"."+kind, b)
		}
		if err != nil {
			return "", fmt.Errorf("plot: %w", err)
		}
	}
	if err := results.WriteFile(path+captionSuffix, []byte(s.caption())); err != nil {
		return "", fmt.Errorf("plot: %w", err)
	}
	return path + ".svg", s.writeTables(path, safeCells)
}

// writeTables writes the CSV files and the LaTeX table. path has no extension.
func (s *sheet) writeTables(path string, safeCells bool) error {
	for suffix, table := range s.tables {
		if safeCells {
			for i, row := range table {
				table[i] = human.Cells(row)
			}
		}
		if err := compare.WriteTable(path+suffix+".csv", table[0], table[1:]); err != nil {
			return fmt.Errorf("plot: %w", err)
		}
		if s.tables[suffix+drawnSuffix] == nil { // an earlier figure of this name may have had one
			if err := os.Remove(path + suffix + drawnSuffix + ".csv"); err != nil && !errors.Is(err, os.ErrNotExist) {
				return fmt.Errorf("plot: %w", err)
			}
		}
	}
	if err := s.writeTable(path + plotspec.TableSuffix); err != nil {
		return fmt.Errorf("plot: %w", err)
	}
	return nil
}

// writeTable writes the LaTeX table, or removes that of an earlier figure if this one has none. It keeps a file that is
// the user's, and records that.
func (s *sheet) writeTable(path string) error {
	file, err := results.ReadRegular(path)
	isUsers := !errors.Is(err, os.ErrNotExist) && !plotspec.IsOwnTable(file)
	text := s.latex()
	hasTable := text != ""
	switch {
	case hasTable && isUsers:
		s.keptTable = path
	case hasTable:
		s.ownTable = path
		return results.WriteFile(path, []byte(text))
	case plotspec.IsOwnTable(file):
		return os.Remove(path)
	}
	return nil
}

// checkReplaceable returns an error if writing the figure would replace a file that belongs to no figure of reckon.
// path has no extension. Its SVG file vouches for all others, because the pictures of earlier releases have no mark.
// A PDF or PNG file vouches only for itself, because authors copy it to the folder of their paper.
func (s *sheet) checkReplaceable(path string) error {
	isOwn := func(suffix string, recognise func([]byte) bool) bool {
		file, _ := results.ReadRegular(path + suffix) // a file that cannot be read is not reckon's
		return recognise(file)
	}
	if isOwn(".svg", canvas.IsOwnSVG) {
		return nil
	}
	unknown := []string{".svg"}
	if !isOwn(".pdf", canvas.IsOwnPDF) {
		unknown = append(unknown, ".pdf")
	}
	if !isOwn(".png", canvas.IsOwnPNG) {
		unknown = append(unknown, ".png")
	}
	unknown = append(unknown, captionSuffix)
	for _, table := range slices.Sorted(maps.Keys(s.tables)) {
		if table == plotspec.TotalsSuffix && isOwn(table+".csv", report.IsVerificationCSV) {
			continue // a matrix writes it without a picture
		}
		unknown = append(unknown, table+".csv", table+drawnSuffix+".csv")
	}
	for _, suffix := range unknown {
		if _, err := os.Lstat(path + suffix); err == nil {
			return fmt.Errorf("plot: %s exists, and belongs to no figure of reckon; "+
				"remove it, or choose another --name or --output", path+suffix)
		}
	}
	return nil
}
