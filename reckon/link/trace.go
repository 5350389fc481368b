package link

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// maxTrace bounds the number of delays in a trace.
const maxTrace = 1 << 20

// DelayTrace is a distribution of measured delays, with their mean and jitter.
type DelayTrace struct {
	Distribution
	Mean, Jitter  time.Duration
	loss          float64  // in each direction, from the pings without a reply
	isLossUnknown bool     // too many pings are missing to take them for lost
	notes         []string // what was read, for people
	warnings      []string // of rows that were left out; a plan does not record them here
	measured      bool     // false for a distribution that was chosen by name
	fromProbes    bool     // the delays are those of etcd's probes of its peers
}

// probesSource is how the first note names etcd's histograms. Recorded plans have no other sign of them.
const probesSource = "the histograms of all peers"

// measuredDelays is the content of a file of delays.
type measuredDelays struct {
	delays []float64 // in nanoseconds
	kind   string    // what the file holds: "one-way" or "rtt"
	lost   float64   // the share of pings without a reply

	isLossUnknown bool // see DelayTrace
	fromHistogram bool // the delays are quantiles, not samples
	warnings      []string
}

// lossFlag is how notes name the flag for packet loss. Flags.Notes adds the flag's prefix.
const lossFlag = "--loss"

// ReadTrace reads measured delays: the output of ping, or one delay per line, in milliseconds ("12.3") or with a unit
// ("12.3ms", "900us"). The first line may say what they are: "one-way", the default, or "rtt" for round trips. In a
// table, that heading selects the column. Empty lines are ignored, and so is text after #, unless it contradicts the
// reading. A path with the returned distribution, mean and jitter has one-way delays like those measured: the sorted
// delays are divided into 128 equal parts, and the mean of each is kept. For round trips, two such paths together have
// delays like those measured.
//
// It also reads etcd's /metrics, of which it takes the histogram of round trips to peers.
//
// The jitter is the standard deviation of those means, or more if a tail is so long that a deviate
// (at most 4) could not reach it. If all delays are equal, the jitter is 0 and the distribution is Uniform.
func ReadTrace(r io.Reader) (t DelayTrace, err error) {
	file, err := readDelays(r)
	if err != nil {
		return t, fmt.Errorf("read a trace of delays: %w", err)
	}
	delays := file.delays
	ascending := !file.fromHistogram && len(delays) >= minSuspiciousSorted && slices.IsSorted(delays)
	slices.Sort(delays)
	table, notes := file.table()
	m, sd := moments(table)
	unit := max(sd, (table[len(table)-1]-m)*Scale/math.MaxInt16, (m-table[0])*Scale/math.MaxInt16)
	t = DelayTrace{Mean: time.Duration(math.Round(m)), measured: true, fromProbes: file.fromHistogram}
	t.warnings = file.warnings
	t.isLossUnknown = file.isLossUnknown
	if unit >= 1 {
		t.Distribution = traceDistribution(encode(table, m, unit))
		t.Jitter = time.Duration(math.Round(unit))
	}
	t.notes = notes
	if file.lost > 0 {
		// A ping must survive both directions. The loss is rounded to the digits that a plan shows.
		loss := percent(1 - math.Sqrt(1-file.lost))
		t.loss, _ = parsePercent(loss)
		t.notes = append(t.notes, fmt.Sprintf("%.3g%% of the pings were lost, so each direction loses %s, "+
			"unless it has another loss, as from %s", 100*file.lost, loss, lossFlag))
	}
	if ascending && t.Jitter > 0 {
		t.notes = append(t.notes,
			"the delays stand in ascending order: are they the times at which something was measured?")
	}
	return t, nil
}

// table returns the sorted one-way delays from which a path draws. The notes say what was read, and what the table
// leaves out. The file's delays must be sorted.
func (m measuredDelays) table() (table []float64, notes []string) {
	if m.kind != "rtt" {
		table = equalParts(m.delays)
		return table, m.notes(m.delays, table)
	}
	table, isHalved, misfit := splitRoundTrips(m.delays)
	oneWay := table
	if isHalved {
		oneWay = halves(m.delays)
	}
	return table, append(m.notes(oneWay, table), misfit...)
}

// notes describes the sorted one-way delays that the file stands for, and the table of them.
func (m measuredDelays) notes(oneWay, table []float64) []string {
	quantile := func(q float64) time.Duration {
		return time.Duration(oneWay[int(q*float64(len(oneWay)-1))]).Round(time.Microsecond)
	}
	source := fmt.Sprintf("%d delays", len(m.delays))
	if m.fromHistogram {
		source = probesSource
	}
	notes := []string{fmt.Sprintf("%s were read as %s: one way from %v to %v, with a median of %v",
		source, m.kind, quantile(0), quantile(1), quantile(0.5))}
	// Averaging always lowers the maximum a little, which is not worth a note.
	if partMean(m.delays, traceSize-1) < slices.Max(m.delays)*9/10 {
		longest := time.Duration(slices.Max(table)).Round(time.Microsecond)
		notes = append(notes, fmt.Sprintf("no packet is delayed by more than %v, "+
			"which is the mean of the slowest 1 in %d delays", longest, traceSize))
	}
	return notes
}

// minSuspiciousSorted is the smallest number of delays that are unlikely to be in ascending order by chance.
const minSuspiciousSorted = 10

// equalParts returns the mean of each of traceSize equal parts of the sorted delays.
func equalParts(sorted []float64) []float64 {
	parts := make([]float64, traceSize)
	for i := range parts {
		parts[i] = partMean(sorted, i)
	}
	return parts
}

// partMean returns the mean of the i-th of traceSize equal parts of the sorted delays. Each
// delay counts as a stretch of equal length, so that parts can share one if there are fewer delays
// than parts.
func partMean(sorted []float64, i int) float64 {
	n := float64(len(sorted))
	from := float64(i) * n / traceSize
	to := float64(i+1) * n / traceSize
	sum := 0.
	for k := int(from); float64(k) < to && k < len(sorted); k++ {
		sum += sorted[k] * (min(to, float64(k+1)) - max(from, float64(k)))
	}
	return sum / (to - from)
}

// readDelays reads the output of ping, a table, or etcd's metrics.
func readDelays(r io.Reader) (m measuredDelays, err error) {
	b, err := io.ReadAll(r)
	if err != nil {
		return m, err
	}
	if pings, err := readPing(b); err != nil || pings.delays != nil {
		return pings, err
	}
	if m, err = readDelayTable(b); err == nil {
		return m, nil
	}
	if decoded, _ := human.DecodeText(b); flushtime.IsMetrics(decoded) {
		return readRoundTrips(string(decoded))
	}
	return m, err
}

// readDelayTable reads a file that has a table of delays.
func readDelayTable(b []byte) (measuredDelays, error) {
	t, err := input.Read(b)
	if err != nil {
		return measuredDelays{}, err
	}
	m, err := readDelayRows(t)
	return m, t.Explain(err)
}

func readDelayRows(t *input.Table) (m measuredDelays, err error) {
	if len(t.Rows) == 0 {
		return m, errors.New("no delay in it")
	}
	c, rows, err := findDelayColumn(t)
	if err != nil {
		return m, err
	}
	if err := t.Numbers(rows, func(i int) bool { return i != c.index }); err != nil {
		return m, err
	}
	hasBareNumber := false
	for _, row := range rows {
		cell := row.Cell(c.index)
		if input.Missing(cell) || row.IsStatistic() {
			continue
		}
		d, err := parseDelay(cell, c.unit)
		if err != nil {
			return m, fmt.Errorf("line %d: %w", row.Line, err)
		}
		if len(m.delays) == maxTrace {
			return m, fmt.Errorf("line %d: more than %d delays", row.Line, maxTrace)
		}
		m.delays = append(m.delays, d)
		hasBareNumber = hasBareNumber || (d > 0 && !strings.HasSuffix(cell, "s"))
	}
	if len(m.delays) == 0 {
		return m, errors.New("no delay in it")
	}
	m.kind = c.kind
	m.warnings = t.RowWarnings()
	if hasBareNumber && c.unit == "" {
		err = t.CheckUnit(c.header, c.header.Cell(c.index), c.kind, "ms")
	}
	if err == nil && !c.kindInHeader {
		err = t.CheckDirection(c.header, true, `call the column "rtt" or "one-way" in its header`)
	}
	return m, err
}

// A delayColumn is the column of a table that holds the delays.
type delayColumn struct {
	index int
	kind  string // "one-way" or "rtt"
	unit  string // of bare numbers; "" if the file states none

	header       input.Row // empty if the file has none
	kindInHeader bool
}

// findDelayColumn returns the column and the data rows. If there is a header row, the data rows are those below it.
func findDelayColumn(t *input.Table) (c delayColumn, below []input.Row, err error) {
	rows := t.Rows
	head := -1 // the last row that names delays: those above it are titles
	for at, row := range rows[:min(len(rows), maxTitleRows)] {
		if len(delayColumns(row)) > 0 {
			head = at
		}
	}
	if head < 0 {
		if n := rows[0].Len(); n > 1 {
			return c, nil, fmt.Errorf("line %d: %d columns, and none is called delay or rtt: "+
				"want one delay a line, or a first row that names the columns", rows[0].Line, n)
		}
		return delayColumn{kind: "one-way"}, rows, nil
	}
	columns := delayColumns(rows[head])
	if len(columns) > 1 {
		return c, nil, fmt.Errorf("line %d: %d columns of delays: want one", rows[head].Line, len(columns))
	}
	if input.PercentileColumn(rows[head], rows[head+1:]) >= 0 {
		return c, nil, errors.New("this is a table of percentiles: want the measured delays, one a line")
	}
	name, unit := input.Heading(rows[head].Cell(columns[0]))
	c = delayColumn{index: columns[0], kind: delayKind(name), unit: unit, header: rows[head]}
	c.kindInHeader = c.kind == "rtt" || strings.HasPrefix(name, "one")
	return c, rows[head+1:], nil
}

// delayColumns returns the columns that the row names as delays.
func delayColumns(row input.Row) (columns []int) {
	for i := range row.Len() {
		if name, _ := input.Heading(row.Cell(i)); delayKind(name) != "" {
			columns = append(columns, i)
		}
	}
	return columns
}

// delayKind returns "rtt" or "one-way" for the name of a column of delays, and "" for another name.
func delayKind(name string) string {
	switch strings.TrimSuffix(strings.NewReplacer("-", "", " ", "", "time", "").Replace(name), "s") {
	case "rtt", "roundtrip":
		return "rtt"
	case "oneway", "onewaydelay", "delay", "latency", "latencie":
		return "one-way"
	}
	return ""
}

// maxTitleRows bounds how many rows may precede the one that names the columns.
const maxTitleRows = 20

// parseDelay reads "12.3ms", or "12.3" in the unit, which is milliseconds where it is "".
func parseDelay(text, unit string) (float64, error) {
	ns := 0.
	if x, err := strconv.ParseFloat(text, 64); err == nil {
		ns = x * map[string]float64{"": 1e6, "ms": 1e6, "s": 1e9, "us": 1e3, "ns": 1}[unit]
	} else if d, err := time.ParseDuration(strings.ReplaceAll(text, " ", "")); err == nil {
		ns = float64(d)
	} else {
		return 0, fmt.Errorf("%q: want a delay, in milliseconds or with a unit", text)
	}
	if !(ns >= 0 && ns <= float64(time.Hour)) { // also refuses NaN
		return 0, fmt.Errorf("%q: must be from 0 to an hour", text)
	}
	return ns, nil
}
