package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// tableMarks are the footnotes of a table, which stand for the marks of the figure's points.
var tableMarks = []struct {
	symbol, text string
	applies      func(point) bool
}{
	{`$^{\S}$`, "Has an invalid run.", func(p point) bool { return p.invalid }},
	{`$^\ast$`, "Has a warning.", func(p point) bool { return p.hasWarning }},
	{`$^\dagger$`, "Leaves out unanswered operations (over 1%).", point.omits},
	{`$^\circ$`, "No outage: the longest gap.", point.isGap},
	{`$^\ddagger$`, "No fault: the whole run.", func(p point) bool { return p.wholeRun }},
}

// readingMarks are the footnotes for the marks that readings have by themselves.
var readingMarks = []struct {
	state measure.State
	text  string
}{
	{measure.AtLeast, measure.AtLeastMark + " Still down when the load ended."},
	{measure.Unclear, measure.UnclearMark + " The record does not settle it."},
}

// latex returns the table as a tabular that needs only the package booktabs. notice is its last line, unless it is "".
func (t medianTable) latex(notice string) string {
	t = t.withUnanswered()
	var b strings.Builder
	writeRow := func(cells ...string) { b.WriteString(strings.Join(cells, " & ") + ` \\` + "\n") }
	fmt.Fprintf(&b, "\\begin{tabular}{%sr%s}\n\\toprule\n",
		strings.Repeat("l", len(t.axes)), strings.Repeat(`r@{~}l`, len(t.headings)))
	head := append(escapeAll(t.axes), "runs")
	for _, h := range t.headings {
		head = append(head, `\multicolumn{2}{c}{`+escapeLaTeX(withUnit(h.name, h.unit))+"}")
	}
	writeRow(head...)
	b.WriteString("\\midrule\n")
	var all []point
	for _, row := range t.rows {
		var cells []string
		var counts []int
		for _, h := range t.headings {
			p, ok := pointOf("", row.runs, h.measure)
			if !ok {
				cells = append(cells, "--", "")
				continue
			}
			all = append(all, p)
			counts = append(counts, len(p.values))
			cells = append(cells, h.format(p.reading), h.spread(p))
		}
		if len(counts) > 0 {
			writeRow(slices.Concat(escapeAll(row.labels), []string{rangeText(counts, human.Count)}, cells)...)
		}
	}
	return b.String() + tabularEnd(len(t.axes)+1+2*len(t.headings), footnotes(all, notice))
}

// tabularEnd returns what follows the last row of a tabular with that many columns. The notes are LaTeX.
func tabularEnd(columns int, notes []string) string {
	var text strings.Builder
	text.WriteString("\\bottomrule\n")
	if len(notes) > 0 {
		text.WriteString("\\addlinespace[2pt]\n")
	}
	for _, note := range notes {
		text.WriteString(fmt.Sprintf(`\multicolumn{%d}{l}{\footnotesize %s} \\`+"\n", columns, note))
	}
	return text.String() + "\\end{tabular}\n"
}

// latex returns the file with the sheet's tables: its medians, and below them the totals of verification. It returns
// "" if there is neither.
func (s *sheet) latex() string {
	var tabulars []string
	if len(s.medians.headings) > 0 {
		tabulars = append(tabulars, s.medians.latex(s.noticeLine()))
	}
	if len(s.verified.Rows) > 0 {
		tabulars = append(tabulars, verificationLaTeX(s.verified, s.noticeLine()))
	}
	if len(tabulars) == 0 {
		return ""
	}
	return plotspec.TableComment + "\n" + strings.Join(tabulars, "\\par\\medskip\n")
}

// spread returns what follows a median: its interval in brackets or its range in parentheses, and its marks.
func (h tableHeading) spread(p point) (text string) {
	if p.hasInterval() {
		low, high := p.interval()
		text = "[" + h.format(low) + "--" + h.format(high) + "]"
	} else if p.hasRange() {
		text = "(" + h.format(p.readings[0]) + "--" + h.format(p.readings[len(p.readings)-1]) + ")"
	}
	for _, mark := range tableMarks {
		if mark.applies(p) {
			text += mark.symbol
		}
	}
	return text
}

// hasRange reports whether the point has several runs, but too few for an interval.
func (p point) hasRange() bool { return len(p.values) > 1 && !p.hasInterval() }

// shows reports whether the point's cell has a number in that state.
func (p point) shows(state measure.State) bool {
	low, high := p.interval()
	if p.hasRange() {
		low = p.readings[0]
		high = p.readings[len(p.readings)-1]
	}
	isShown := func(r measure.Reading) bool { return r.State == state && !math.IsNaN(r.Shown()) }
	return slices.ContainsFunc([]measure.Reading{p.reading, low, high}, isShown)
}

// footnotes returns the lines that explain the points.
func footnotes(points []point, notice string) (lines []string) {
	if slices.ContainsFunc(points, point.hasInterval) {
		lines = append(lines, `Median [95\% interval].`)
	}
	if slices.ContainsFunc(points, point.hasRange) {
		lines = append(lines, "Median (range of the runs).")
	}
	for _, mark := range readingMarks {
		if slices.ContainsFunc(points, func(p point) bool { return p.shows(mark.state) }) {
			lines = append(lines, escapeLaTeX(mark.text))
		}
	}
	for _, mark := range tableMarks {
		if slices.ContainsFunc(points, mark.applies) {
			lines = append(lines, mark.symbol+escapeLaTeX(mark.text))
		}
	}
	if notice != "" {
		lines = append(lines, notice)
	}
	return lines
}

// latexSymbols has the commands for characters that are special in LaTeX, or that its default font encoding lacks.
// Braces keep [ and * from becoming arguments of the line break before them, and keep ` out of ligatures.
var latexSymbols = map[rune]string{
	'\\': `\textbackslash{}`, '{': `\{`, '}': `\}`, '$': `$\$$`, '&': `\&`, '#': `\#`, '%': `\%`, '_': `\_`,
	'^': `\^{}`, '~': `\~{}`, '<': `$<$`, '>': `$>$`, '|': `$|$`, '"': `\texttt{\char34}`,
	'[': `{[}`, '*': `{*}`, '`': "{`}",
	'–': `\textendash{}`, '—': `\textemdash{}`, '…': `\dots{}`, '‘': "{`}", '’': `'`, '“': "{``}", '”': `{''}`,
	'ß': `\ss{}`, 'æ': `\ae{}`, 'Æ': `\AE{}`, 'ø': `\o{}`, 'Ø': `\O{}`, 'ł': `\l{}`, 'Ł': `\L{}`,
	'×': `$\times$`, '±': `$\pm$`, '−': `$-$`, '·': `$\cdot$`, '≤': `$\le$`, '≥': `$\ge$`, '≈': `$\approx$`,
	'≠': `$\ne$`, '→': `$\to$`, '↔': `$\leftrightarrow$`, '∞': `$\infty$`,
	'†': `$^\dagger$`, '‡': `$^\ddagger$`,
	'α': `$\alpha$`, 'β': `$\beta$`, 'γ': `$\gamma$`, 'δ': `$\delta$`, 'ε': `$\epsilon$`, 'θ': `$\theta$`,
	'λ': `$\lambda$`, 'μ': `$\mu$`, 'µ': `$\mu$`, 'π': `$\pi$`, 'ρ': `$\rho$`, 'σ': `$\sigma$`, 'τ': `$\tau$`,
	'Δ': `$\Delta$`, 'Σ': `$\Sigma$`, 'Ω': `$\Omega$`,
}

// latexAccents has the commands for combining marks.
var latexAccents = map[rune]string{
	'\u0300': "\\`", '\u0301': `\'`, '\u0302': `\^`, '\u0303': `\~`, '\u0304': `\=`, '\u0306': `\u`, '\u0307': `\.`,
	'\u0308': `\"`, '\u030a': `\r`, '\u030b': `\H`, '\u030c': `\v`, '\u0327': `\c`,
}

// escapeLaTeX returns ASCII that pdflatex prints as the text, without any package. A character that would stop pdflatex
// becomes its code point, such as U+9045.
func escapeLaTeX(text string) string {
	var b strings.Builder
	var previous rune
	for _, r := range norm.NFC.String(text) {
		parts := []rune(norm.NFD.String(string(r)))
		isOnLatinLetter := len(parts) == 2 && parts[0] < unicode.MaxASCII && unicode.IsLetter(parts[0])
		switch {
		case latexSymbols[r] != "":
			b.WriteString(latexSymbols[r])
		case unicode.IsSpace(r):
			b.WriteByte(' ')
		case r == '-' && previous == '-': // two would become a dash
			b.WriteString("{}-")
		case r > ' ' && r < unicode.MaxASCII:
			b.WriteRune(r)
		case isOnLatinLetter && latexAccents[parts[1]] != "":
			fmt.Fprintf(&b, "%s{%c}", latexAccents[parts[1]], parts[0])
		default:
			fmt.Fprintf(&b, "%U", r)
		}
		previous = r
	}
	return b.String()
}

func escapeAll(texts []string) (escaped []string) {
	for _, text := range texts {
		escaped = append(escaped, escapeLaTeX(text))
	}
	return escaped
}
