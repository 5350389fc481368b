package plotspec

import "bytes"

// TableSuffix ends the name of the file with a figure's LaTeX table.
const TableSuffix = "-table.tex"

// TotalsSuffix follows the name of a figure in that of the CSV file with the totals of verification.
const TotalsSuffix = "-totals"

// MatrixVerification names the table of verification that a matrix with workers writes by itself. It has no picture.
const MatrixVerification = "verification"

// TableComment is the first line of that file. Without it, the file is the user's.
const TableComment = "% Written by reckon. Delete this line to keep your changes."

// IsOwnTable reports whether the file is a table that reckon may replace.
func IsOwnTable(file []byte) bool {
	line, _, _ := bytes.Cut(file, []byte("\n"))
	return string(bytes.TrimSpace(line)) == TableComment
}
