package canvas

import (
	"image/color"
	"regexp"
	"strings"

	"gonum.org/v1/plot/vg"
)

// Fit returns the text in the smaller size, shortened to the width.
func Fit(s string, width vg.Length) string {
	style := Text(SmallSize, color.Black)
	if style.Width(s) <= width {
		return s
	}
	for r := []rune(s); len(r) > 0; r = r[:len(r)-1] {
		if cut := string(r) + "…"; style.Width(cut) <= width {
			return cut
		}
	}
	return ""
}

// OneLine returns the text's first line, cut to n characters.
func OneLine(s string, n int) string {
	runes := []rune(s)
	for i, c := range runes {
		if c == '\n' {
			runes = append(runes[:i:i], '…')
			break
		}
	}
	if len(runes) > n {
		runes = append(runes[:n-1:n-1], '…')
	}
	return string(runes)
}

// Wrap breaks the text into at most so many lines of about so many characters.
func Wrap(text string, width, lines int) (out []string) {
	for word := range strings.FieldsSeq(text) {
		n := len(out)
		switch {
		case n > 0 && len([]rune(out[n-1]))+1+len([]rune(word)) <= width:
			out[n-1] += " " + word
		case n == lines:
			out[n-1] = OneLine(out[n-1]+" "+word, width)
			if !strings.HasSuffix(out[n-1], "…") {
				out[n-1] += "…"
			}
			return out
		default:
			out = append(out, word)
		}
	}
	return out
}

// wordPattern matches the parts of a line between which it may be broken.
var wordPattern = regexp.MustCompile(`[^ -]*[ -]+|[^ -]+`)

// maxWrappedLines bounds the height of a figure.
const maxWrappedLines = 20

// wrapToWidth breaks the text into lines that are no wider than width. whole is false if it had to break a word.
func wrapToWidth(s string, size float64, width vg.Length) (lines []string, whole bool) {
	style := Text(size, color.Black)
	whole = true
	fits := func(line string) bool { return style.Width(strings.TrimRight(line, " ")) <= width }
	for paragraph := range strings.Lines(s) {
		line := ""
		for _, word := range wordPattern.FindAllString(strings.TrimSuffix(paragraph, "\n"), -1) {
			parts := []string{word}
			if !fits(word) {
				parts = strings.Split(word, "")
				whole = false
			}
			for _, part := range parts {
				if line != "" && !fits(line+part) {
					lines = append(lines, strings.TrimRight(line, " "))
					line = ""
				}
				if len(lines) >= maxWrappedLines {
					return append(lines, "…"), false
				}
				line += part
			}
		}
		lines = append(lines, strings.TrimRight(line, " "))
	}
	return lines, whole
}
