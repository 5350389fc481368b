package numbers

import (
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// memberMetrics returns the metrics of each member. A sample holds histogram buckets as NAME_le_BOUND. They become the
// quantiles NAME_p50 and NAME_p99, over the time since the member last started.
func memberMetrics(h *history.History) map[string]map[string]results.Metric {
	out := map[string]map[string]results.Metric{}
	for _, e := range h.Events {
		if e.Kind != history.Metrics {
			continue
		}
		metrics := out[e.Subject]
		if metrics == nil {
			metrics = map[string]results.Metric{}
			out[e.Subject] = metrics
		}
		for name, v := range foldHistograms(e.Sample()) {
			m, ok := metrics[name]
			if !ok {
				m = results.Metric{First: v, Max: v}
			}
			m.Last = v
			m.Max = max(m.Max, v)
			metrics[name] = m
		}
	}
	return out
}

// foldHistograms returns the sample with quantiles in place of buckets.
func foldHistograms(sample map[string]float64) map[string]float64 {
	out := map[string]float64{}
	histograms := map[string][]stats.Bucket{}
	for name, v := range sample {
		base, le, ok := strings.Cut(name, "_le_")
		bound, err := strconv.ParseFloat(le, 64)
		if !ok || err != nil {
			out[name] = v
			continue
		}
		histograms[base] = append(histograms[base], stats.Bucket{Bound: bound, Count: v})
	}
	for base, h := range histograms {
		for suffix, p := range map[string]float64{"_p50": 0.5, "_p99": 0.99} {
			if q, ok := stats.BucketQuantile(h, p); ok {
				out[base+suffix] = q
			}
		}
	}
	return out
}

// generatorLag returns how late operations were sent, and how much that adds to the p99 latency before any fault.
func generatorLag(r *record, window faultWindow, outcomes *opOutcomes) results.Load {
	l := results.Load{Bound: Micros(r.Info.LagBound), Late: Micros(r.Info.LateBound)}
	var lags, withLag, withoutLag []time.Duration
	for i, o := range r.H.Rows() {
		if o.Stage != history.Load {
			continue
		}
		lags = append(lags, o.Call-o.Due)
		if r.isMeasured(o) && outcomes.Acknowledged(i, o) && window.phaseOf(o.Due, o.Return) == Before {
			withLag = append(withLag, o.Latency())
			withoutLag = append(withoutLag, o.Return-o.Call)
		}
	}
	if len(withLag) > 0 {
		p99 := func(samples []time.Duration) time.Duration { return stats.Quantile(stats.Ordered(samples), 0.99) }
		l.InP99 = new(human.Millis(p99(withLag) - p99(withoutLag)))
	}
	if q := quantiles(lags, Micros); q != nil {
		l.Lag = &results.Lateness{P50: q.P50, P99: q.P99, Max: q.Max}
	}
	return l
}

// hostMetrics returns the mean and maximum of each of the machine's metrics during the load.
func hostMetrics(r *record) map[string]results.Level {
	sums := map[string]float64{}
	counts := map[string]int{}
	out := map[string]results.Level{}
	for _, e := range r.H.Events {
		if e.Kind != history.Noise || e.At < r.loadStart || e.At > r.LoadEnd {
			continue
		}
		for k, v := range e.Sample() {
			sums[k] += v
			counts[k]++
			out[k] = results.Level{Max: max(out[k].Max, stats.Round(v, 3))}
		}
	}
	for k, l := range out {
		l.Mean = stats.Round(sums[k]/float64(counts[k]), 3)
		out[k] = l
	}
	return out
}
