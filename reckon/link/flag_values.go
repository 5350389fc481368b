package link

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// Flag values for what a link does beyond its latency and loss. Each prints what Set accepts, or
// nothing if it was not given.

// rateValue is bits per second: "100mbit", "1gbit", "2.5mbit"; a bare number is bit/s, as in tc(8).
type rateValue uint64

// maxRate bounds a rate, in bits a second.
const maxRate = 1e13

var rateUnits = []struct {
	name string
	size float64
}{{"gbit", 1e9}, {"mbit", 1e6}, {"kbit", 1e3}, {"bit", 1}}

func (v *rateValue) Type() string { return "rate" }

func (v *rateValue) String() string {
	for _, u := range rateUnits {
		if size := uint64(u.size); *v != 0 && uint64(*v)%size == 0 {
			return fmt.Sprintf("%d%s", uint64(*v)/size, u.name)
		}
	}
	return ""
}

func (v *rateValue) Set(s string) error {
	bits, unit, ok := tcQuantity(s, tcRates)
	if inRange := bits >= 8 && bits <= maxRate; ok && inRange && strings.HasSuffix(unit, "bps") {
		asBits := rateValue(bits / 8)
		asBytes := rateValue(bits)
		return fmt.Errorf("%s may mean bits or, as in tc, bytes; want %s or %s", unit, &asBits, &asBytes)
	}
	number := strings.ToLower(s)
	size := 1.
	for _, u := range rateUnits {
		if rest, ok := strings.CutSuffix(number, u.name); ok {
			number = rest
			size = u.size
			break
		}
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	bits = math.Round(x * size)
	switch {
	case err != nil || math.IsNaN(x) || x < 0 || bits > maxRate:
		return errors.New("want a rate such as 100mbit or 1gbit; a bare number is bits a second")
	case bits < 1:
		return errors.New("must be above 0; leave it out for no limit")
	}
	*v = rateValue(bits)
	return nil
}

// mtuValue is a size in bytes; 0 is none.
type mtuValue int

func (v *mtuValue) Type() string { return "bytes" }

func (v *mtuValue) String() string {
	if *v == 0 {
		return ""
	}
	return strconv.Itoa(int(*v))
}

func (v *mtuValue) Set(s string) error {
	n, err := strconv.Atoi(s)
	if err != nil {
		return errors.New("want a number of bytes, such as 1400")
	}
	if err := validateMTU(n); err != nil {
		return err
	}
	*v = mtuValue(n)
	return nil
}

// latencyValue is the value of the latency flag. For netem syntax such as "80ms 10ms 25%", its error points to the
// netem flag.
type latencyValue struct {
	pflag.Value
	owner *Flags
}

func (v latencyValue) Set(s string) error {
	err := v.Value.Set(s)
	if line := "delay " + s; err != nil && v.owner.netemFlag != "" && len(strings.Fields(s)) > 1 {
		if new(netemValue).Set(line) == nil {
			return fmt.Errorf("want one time; for netem's syntax write --%s '%s'", v.owner.netemFlag, line)
		}
	}
	return err
}

// jitterValue is the value of the jitter flag: a duration, or a percentage of each path's latency. A bare number is
// milliseconds. The zero value is no jitter.
type jitterValue struct {
	time  time.Duration
	share float64
}

// forLatency returns the jitter of a path with the latency.
func (v *jitterValue) forLatency(latency time.Duration) time.Duration {
	return v.time + time.Duration(math.Round(v.share*float64(latency)))
}

func (v *jitterValue) Type() string { return "latency|percent" }

func (v *jitterValue) String() string {
	if v.share > 0 {
		return inPercent(v.share) + "%"
	}
	return v.time.String()
}

func (v *jitterValue) Set(s string) error {
	if percent, ok := strings.CutSuffix(s, "%"); ok {
		x, err := strconv.ParseFloat(percent, 64)
		if err != nil || !(x >= 0 && x <= 100) {
			return errors.New("want a percentage of the latency from 0% to 100%, or a time such as 2ms")
		}
		*v = jitterValue{share: x / 100}
		return nil
	}
	fs := pflag.NewFlagSet("", pflag.ContinueOnError)
	var d time.Duration
	flags.LatencyVar(fs, &d, "jitter", 0, "")
	if err := fs.Lookup("jitter").Value.Set(s); err != nil {
		return err
	}
	*v = jitterValue{time: d}
	return nil
}

// burstValue is a Gilbert-Elliott model in percent: P,R or P,R,BAD or P,R,BAD,GOOD.
type burstValue Burst

func (v *burstValue) Type() string { return "p,r[,bad[,good]]" }

func (v *burstValue) String() string {
	if *v == (burstValue{}) {
		return ""
	}
	parts := []string{inPercent(v.P), inPercent(v.R)}
	if v.Bad != 1 || v.Good != 0 {
		parts = append(parts, inPercent(v.Bad), inPercent(v.Good))
	}
	return strings.Join(parts, ",")
}

func inPercent(p float64) string { return strconv.FormatFloat(p*100, 'g', 12, 64) }

func (v *burstValue) Set(s string) error {
	const want = "want percentages P,R or P,R,BAD or P,R,BAD,GOOD: " +
		"of packets that begin a burst, that end one, that are lost in it and between"
	p := []float64{0, 0, 1, 0}
	cells := strings.Split(s, ",")
	if len(cells) < 2 || len(cells) > len(p) {
		return errors.New(want)
	}
	for i, c := range cells {
		var ok bool
		if p[i], ok = parsePercent(strings.TrimSpace(c)); !ok {
			return errors.New(want)
		}
	}
	b := Burst{P: p[0], R: p[1], Bad: p[2], Good: p[3]}
	if err := b.Validate(); err != nil {
		return err
	}
	*v = burstValue(b)
	return nil
}

// distributionValue is the distribution of the latency: a name, or a file of measured delays. A file also sets the
// latency, the jitter and the loss.
type distributionValue struct{ DelayTrace }

func (v *distributionValue) Type() string { return "uniform|normal|pareto|FILE" }

// String never returns a file's name, so that a recorded plan can be made again without the file:
// "trace:TABLE@20ms±3ms,loss=5; 100 delays were read ...".
func (v *distributionValue) String() string {
	if !v.measured {
		return v.Distribution.String()
	}
	trace := fmt.Sprintf("%s@%v±%v", cmp.Or(string(v.Distribution), tracePrefix), v.Mean, v.Jitter)
	if v.isLossUnknown {
		trace += recordedUnknownLoss
	} else if v.loss > 0 {
		trace += recordedLoss + inPercent(v.loss)
	}
	return strings.Join(append([]string{trace}, v.notes...), "; ")
}

func (v *distributionValue) Set(s string) error {
	switch d := Distribution(s); {
	case s == Uniform.String():
		*v = distributionValue{}
		return nil
	case namedTables[d] != nil:
		*v = distributionValue{DelayTrace{Distribution: d}}
		return nil
	case strings.HasPrefix(s, "trace:"):
		return v.setRecorded(s)
	}
	text, err := flags.ReadFile(s, maxTraceFile)
	if err != nil {
		hint := flags.DidYouMean(s, []string{"uniform", "normal", "pareto", "paretonormal"})
		return fmt.Errorf("want uniform, normal, pareto, paretonormal or a file of delays, one a line: %w%s", err, hint)
	}
	v.DelayTrace, err = ReadTrace(bytes.NewReader(text))
	v.warnings = flags.InFile(s, v.warnings)
	return err
}

var _ flags.SyntaxWarner = (*distributionValue)(nil)

// SyntaxWarnings reports the rows of the file that were left out.
func (v *distributionValue) SyntaxWarnings() []string { return v.warnings }

// maxTraceFile bounds a file of delays, in bytes: maxTrace lines of some 16 characters.
const maxTraceFile = maxTrace * 16

const (
	recordedLoss        = ",loss=" // precedes the loss of a recorded file, if it has one
	recordedUnknownLoss = recordedLoss + "unknown"
)

// setRecorded parses what String prints for a file.
func (v *distributionValue) setRecorded(s string) error {
	s, notes, hasNotes := strings.Cut(s, "; ")
	s, isLossUnknown := strings.CutSuffix(s, recordedUnknownLoss)
	s, lost, _ := strings.Cut(s, recordedLoss)
	loss, isLoss := parsePercent(cmp.Or(lost, "0"))
	table, rest, _ := strings.Cut(s, "@")
	mean, jitter, ok := strings.Cut(rest, "±")
	m, err := time.ParseDuration(mean)
	j, jerr := time.ParseDuration(jitter)
	d := Distribution(table)
	if table == tracePrefix { // a constant delay has no table
		d = Uniform
	}
	consistent := isLoss && m >= 0 && j >= 0 && (j == 0) == (d == Uniform)
	if err := errors.Join(err, jerr, d.Validate()); !ok || err != nil || !consistent {
		return errors.New("not a trace that a plan recorded")
	}
	*v = distributionValue{DelayTrace{Distribution: d, Mean: m, Jitter: j, loss: loss, measured: true}}
	v.isLossUnknown = isLossUnknown
	if hasNotes {
		v.notes = strings.Split(notes, "; ")
		v.fromProbes = strings.HasPrefix(notes, probesSource)
	}
	return nil
}
