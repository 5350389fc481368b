package export

import (
	"cmp"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/reckon-bench/reckon/reckon/history"
)

// writeOpenMetrics writes the nodes' metrics as they were sampled, and the operations and faults once a second.
func writeOpenMetrics(w io.Writer, r Run) error {
	m := metricSet{run: r, families: map[string]*dto.MetricFamily{}}
	load, err := countBySecond(r)
	if err != nil {
		return err
	}
	m.addNodeMetrics()
	m.addOperations(load)
	m.addFaults(load.seconds)
	for _, name := range slices.Sorted(maps.Keys(m.families)) {
		if _, err := expfmt.MetricFamilyToOpenMetrics(w, m.families[name]); err != nil {
			return err
		}
	}
	_, err = expfmt.FinalizeOpenMetrics(w)
	return err
}

// A metricSet collects samples. OpenMetrics requires those of a series to be added together, in order of time.
type metricSet struct {
	run      Run
	families map[string]*dto.MetricFamily
}

// add adds a sample at a time since the epoch. labels are names and values in turn.
func (m metricSet) add(name string, kind dto.MetricType, sample *dto.Metric, at time.Duration, labels ...string) {
	name = model.EscapeName(name, model.UnderscoreEscaping)
	if m.families[name] == nil {
		m.families[name] = &dto.MetricFamily{Name: &name, Type: &kind}
	}
	for pair := range slices.Chunk(slices.Concat([]string{"job", "reckon", "run", m.run.Name}, labels), 2) {
		sample.Label = append(sample.Label, &dto.LabelPair{Name: &pair[0], Value: new(history.Printable(pair[1]))})
	}
	sample.TimestampMs = new(m.run.Epoch.Add(at).UnixMilli())
	m.families[name].Metric = append(m.families[name].Metric, sample)
}

// addValue adds a sample of a counter, if the name is that of one, or else of a gauge.
func (m metricSet) addValue(name string, value float64, at time.Duration, labels ...string) {
	if strings.HasSuffix(name, "_total") {
		m.add(name, dto.MetricType_COUNTER, &dto.Metric{Counter: &dto.Counter{Value: &value}}, at, labels...)
		return
	}
	m.add(name, dto.MetricType_GAUGE, &dto.Metric{Gauge: &dto.Gauge{Value: &value}}, at, labels...)
}

func (m metricSet) addNodeMetrics() {
	events := slices.DeleteFunc(slices.Clone(m.run.Events), func(e history.Event) bool {
		return e.Kind != history.Metrics
	})
	slices.SortStableFunc(events, func(a, b history.Event) int { return cmp.Compare(a.Subject, b.Subject) })
	for _, e := range events {
		values := maps.Clone(e.Sample())
		for name, h := range extractHistograms(values) {
			m.add(name, dto.MetricType_HISTOGRAM, &dto.Metric{Histogram: h}, e.At, "instance", e.Subject)
		}
		for name, value := range values {
			m.addValue(name, value, e.At, "instance", e.Subject)
		}
	}
}

// extractHistograms removes NAME_sum, NAME_count and NAME_le_BOUND from the values, and returns them as histograms.
func extractHistograms(values map[string]float64) map[string]*dto.Histogram {
	all := map[string]*dto.Histogram{}
	for key, sum := range values {
		name, isSum := strings.CutSuffix(key, "_sum")
		if count, ok := values[name+"_count"]; isSum && ok {
			all[name] = &dto.Histogram{SampleSum: &sum, SampleCount: new(uint64(count))}
			delete(values, key)
			delete(values, name+"_count")
		}
	}
	for key, count := range values {
		name, suffix, _ := strings.Cut(key, "_le_")
		bound, err := strconv.ParseFloat(suffix, 64)
		if h := all[name]; h != nil && err == nil {
			h.Bucket = append(h.Bucket, &dto.Bucket{UpperBound: &bound, CumulativeCount: new(uint64(count))})
			delete(values, key)
		}
	}
	for _, h := range all {
		slices.SortFunc(h.Bucket, func(a, b *dto.Bucket) int { return cmp.Compare(*a.UpperBound, *b.UpperBound) })
	}
	return all
}

// addFaults adds, for each fault, how many of its injections were in effect at some time in each second.
func (m metricSet) addFaults(seconds []time.Duration) {
	changes := map[string]map[time.Duration]float64{}
	injected := map[int]string{}
	for _, e := range m.run.Events {
		number, _ := e.InjectionNumber()
		switch {
		case e.Kind == history.Injected:
			if changes[e.Subject] == nil {
				changes[e.Subject] = map[time.Duration]float64{}
			}
			injected[number] = e.Subject
			changes[e.Subject][endOfSecond(e.At)]++
		case e.Kind == history.Healed && injected[number] != "":
			changes[injected[number]][endOfSecond(e.At)+time.Second]--
		}
	}
	for _, fault := range slices.Sorted(maps.Keys(changes)) {
		active := 0.0
		for _, at := range seconds {
			active += changes[fault][at]
			m.addValue("reckon_fault_active", active, at, "fault", fault)
		}
	}
}
