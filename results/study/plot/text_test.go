package plot

import (
	"bytes"
	"cmp"
	"compress/zlib"
	"fmt"
	"html"
	"io"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"gonum.org/v1/plot/vg"

	"github.com/reckon-bench/reckon/results/show/canvas"
)

// A matrix is a transformation of a PDF.
type matrix [6]float64

func (m matrix) apply(x, y float64) vg.Point {
	return vg.Point{X: vg.Length(m[0]*x + m[2]*y + m[4]), Y: vg.Length(m[1]*x + m[3]*y + m[5])}
}

func (m matrix) times(n matrix) matrix {
	origin := m.apply(n[4], n[5])
	return matrix{m[0]*n[0] + m[2]*n[1], m[1]*n[0] + m[3]*n[1], m[0]*n[2] + m[2]*n[3], m[1]*n[2] + m[3]*n[3],
		origin.X.Points(), origin.Y.Points()}
}

// A textBox is a line of text on a page.
type textBox struct {
	text    string
	corners [4]vg.Point
}

// overlaps reports whether no edge of either box separates them.
func (t textBox) overlaps(b textBox) bool {
	for _, edge := range []vg.Point{
		t.corners[1].Sub(t.corners[0]), t.corners[2].Sub(t.corners[1]),
		b.corners[1].Sub(b.corners[0]), b.corners[2].Sub(b.corners[1]),
	} {
		project := func(box textBox) (all []vg.Length) {
			for _, p := range box.corners {
				all = append(all, p.Dot(edge))
			}
			return all
		}
		if p, q := project(t), project(b); slices.Max(p) <= slices.Min(q) || slices.Max(q) <= slices.Min(p) {
			return false
		}
	}
	return true
}

var (
	pdfOperator = regexp.MustCompile(`(?ms)^(?:BT 0.00 0.00 Td \(((?:\\.|[^\\)])*)\) Tj ET|[^\n]*)$`)
	pdfEscapes  = strings.NewReplacer(`\\`, `\`, `\(`, `(`, `\)`, `)`, `\r`, "\r")
	pdfPage     = regexp.MustCompile(`/MediaBox \[0 0 (\S+) (\S+)\]`)
	svgText     = regexp.MustCompile(`>([^<]*[^< ][^<]*)</text>`)
)

// readPDF returns the size of a figure's page, and its text.
func readPDF(t *testing.T, document []byte) (size vg.Point, boxes []textBox) {
	t.Helper()
	number := func(text string) float64 {
		x, err := strconv.ParseFloat(text, 64)
		require.NoError(t, err)
		return x
	}
	_, stream, _ := bytes.Cut(document, []byte("\nstream\n"))
	r, err := zlib.NewReader(bytes.NewReader(stream))
	require.NoError(t, err)
	content, err := io.ReadAll(r)
	require.NoError(t, err)
	stack := []matrix{{1, 0, 0, 1, 0, 0}}
	fontSize := 0.0
	for _, op := range pdfOperator.FindAllStringSubmatch(string(content), -1) {
		m := &stack[len(stack)-1]
		words := strings.Fields(op[0])
		switch {
		case op[1] != "":
			var units []uint16
			for pair := range slices.Chunk([]byte(pdfEscapes.Replace(op[1])), 2) {
				units = append(units, uint16(pair[0])<<8|uint16(pair[1]))
			}
			text := string(utf16.Decode(units))
			width := 0.0
			for _, r := range text { // a PDF has no kerning
				width += canvas.Text(fontSize, canvas.Black).Width(string(r)).Points()
			}
			low := -0.2 * fontSize
			high := 0.73 * fontSize // from a descender to an ascender
			left := -0.9
			right := width + 0.9 // texts that touch read as one
			corners := [4]vg.Point{m.apply(left, low), m.apply(right, low), m.apply(right, high), m.apply(left, high)}
			boxes = append(boxes, textBox{text, corners})
		case op[0] == "q":
			stack = append(stack, *m)
		case op[0] == "Q":
			stack = stack[:len(stack)-1]
		case strings.HasSuffix(op[0], " Tf ET"):
			fontSize = number(words[2])
		case strings.HasSuffix(op[0], " cm"):
			var n matrix
			for i := range n {
				n[i] = number(words[i])
			}
			*m = m.times(n)
		}
	}
	page := pdfPage.FindStringSubmatch(string(document))
	return vg.Point{X: vg.Length(number(page[1])), Y: vg.Length(number(page[2]))}, boxes
}

func randomLabel(rng *rand.Rand, maxWords int) string {
	words := []string{
		"Added", "delay", "Δ", "(ms)", "p99", "≤", "σ²", "задержка", "Łódź", "a<b&c", "one-way", "→", "AVATAR",
		"throughput", `x\y`, "µs", "5%", "of", "č", "ШИРИНА",
	}
	label := []string{string(rune('A' + rng.IntN(26)))}
	for range rng.IntN(maxWords) {
		label = append(label, words[rng.IntN(len(words))])
	}
	return strings.Join(label, " ")
}

// randomFigure returns the flags of a figure, and the labels among them.
func randomFigure(rng *rand.Rand) (args, labels []string) {
	label := func(flag string, maxWords int) {
		text := randomLabel(rng, maxWords)
		args = append(args, flag+text)
		labels = append(labels, text)
	}
	panels := 1 + rng.IntN(4)
	columns := 1
	for i := range panels {
		args = append(args, "--panel="+[]string{"ttr", "p50 before,p99 before", "p99 during", "outage"}[rng.IntN(4)])
		label("--y-label=", 6)
		if rng.IntN(3) == 0 {
			args = append(args, fmt.Sprint("--log-y=", i+1))
		}
	}
	switch rng.IntN(3) {
	case 0:
		args = append(args, "--x=failure-timeout", "--color=system")
		label("--label=etcd=", 14)
		label("--label=1s=", 4)
	case 1:
		args = append(args, "--x=failure-timeout", "--columns=system", "--log-x")
		columns = 2
		label("--label=etcd=", 6)
	case 2:
		args = append(args, "--x=system", "--color=failure-timeout")
		label("--label=etcd=", 6)
		label("--label=etcd-no-pre-vote=", 6)
	}
	label("--x-label=", 12)
	label("--title=", 20)
	across := 1 + rng.IntN(panels)
	width := max(144, across*(75+55*columns)) + rng.IntN(120)
	args = append(args, fmt.Sprint("--panels-per-row=", across), fmt.Sprintf("--width=%dpt", width))
	if rng.IntN(2) == 0 {
		args = append(args, fmt.Sprintf("--height=%dpt", 72+rng.IntN(400)))
	}
	return args, labels
}

func TestLabelsAreWholeAndApart(t *testing.T) {
	all := runs(t)
	figures := 150
	if testing.Short() {
		figures = 30
	}
	squeeze := strings.NewReplacer(" ", "").Replace
	for seed := range figures {
		args, labels := randomFigure(rand.New(rand.NewPCG(uint64(seed), 1)))
		s := sheetWith(t, all, append(args, fmt.Sprint("--name=", seed))...)
		fail := func(format string, a ...any) { t.Errorf("seed %d: %s\n%q", seed, fmt.Sprintf(format, a...), args) }
		if *pictures != "" && seed < 12 {
			_, err := s.write(*pictures, false)
			require.NoError(t, err)
		}
		pdf, pdfErr := s.chart.Draw("pdf")
		svg, svgErr := s.chart.Draw("svg")
		require.NoError(t, cmp.Or(pdfErr, svgErr))
		size, boxes := readPDF(t, pdf)
		var inPDF, inSVG string
		for i, box := range boxes {
			inPDF += box.text
			isOutside := func(p vg.Point) bool { return p.X < 0 || p.Y < 0 || p.X > size.X || p.Y > size.Y }
			if slices.ContainsFunc(box.corners[:], isOutside) {
				fail("%q is clipped", box.text)
			}
			if k := slices.IndexFunc(boxes[:i], box.overlaps); k >= 0 {
				fail("%q overlaps %q", box.text, boxes[k].text)
			}
		}
		for _, m := range svgText.FindAllSubmatch(svg, -1) {
			inSVG += html.UnescapeString(string(m[1]))
		}
		if inSVG != inPDF {
			fail("the SVG has %q, and the PDF %q", inSVG, inPDF)
		}
		for _, label := range labels {
			if !strings.Contains(squeeze(inPDF), squeeze(label)) {
				fail("%q is not in %q", label, inPDF)
			}
		}
		warnings := s.chart.Warnings()
		isHigher := s.Height > 0 && math.Abs(size.Y.Points()-float64(s.Height)) > 0.5
		saysHigher := len(warnings) == 1 && strings.Contains(warnings[0], "needs a height")
		if isHigher != saysHigher || (len(warnings) > 0 && !saysHigher) || size.X.Points() != float64(s.Width) {
			fail("got the size %v and the warnings %q", size, warnings)
		}
	}
}

func TestWhatCannotBeDrawnIsNamed(t *testing.T) {
	all := runs(t)
	for want, args := range map[string][]string{
		"the font lacks U+1F600 '😀', U+9045 '遅'": {"--x-label=Δ 遅", "--title=😀"},
		`no room for ["late"]`:                   {"--x-limits=0:100000", "--label=250ms=soon", "--label=1s=late"},
	} {
		got := sheetWith(t, all, append(args, "--panel=ttr")...).chart.Warnings()
		if assert.Len(t, got, 1, "%q", args) {
			assert.Contains(t, got[0], want, "%q", args)
		}
	}
}
