package flushtime

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

const metric = "etcd_disk_wal_fsync_duration_seconds"

// IsMetrics reports whether the text is etcd's /metrics, or a part of it.
func IsMetrics(text []byte) bool { return sampleLine.Match(text) }

// ReadHistogram reads one of etcd's histograms of seconds from all of /metrics, or from the lines that grep left of it.
// The histograms of several members or peers are added up. Times beyond the last bound are up to twice that. event is
// what the histogram counts, such as "fsync".
func ReadHistogram(metrics, name, event string) (d Distribution, err error) {
	bucketMetric := name + "_bucket"
	counts, err := cumulativeCounts(metrics, bucketMetric)
	if err != nil {
		return d, err
	}
	if counts[math.Inf(1)] == 0 {
		return d, fmt.Errorf("the histogram has counted no %s; want that of a member that has been in use", event)
	}
	low := time.Duration(0)
	for _, bound := range slices.Sorted(maps.Keys(counts)) {
		high := min(2*low, maxTime)
		if !math.IsInf(bound, 1) {
			high = time.Duration(math.Round(bound * float64(time.Second)))
		}
		if counts[bound] < d.count() {
			return Distribution{}, fmt.Errorf(`le="%v" counts fewer %ss than the bucket before it; `+
				"want the cumulative counts that /metrics prints", bound, event)
		}
		d.add(low, high, counts[bound]-d.count())
		low = high
	}
	return d, nil
}

// cumulativeCounts returns how many events took at most each bound, in seconds.
func cumulativeCounts(metrics, bucketMetric string) (map[float64]uint64, error) {
	var lines strings.Builder
	for line := range strings.Lines(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(metrics)) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, bucketMetric) {
			lines.WriteString(line)
		}
		lines.WriteByte('\n') // so that the parser's line numbers are those of the file
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(lines.String()))
	if err != nil {
		return nil, errors.New(err.Error()) // a flag shows only the innermost error
	}
	samples := families[bucketMetric].GetMetric()
	if len(samples) == 0 {
		return nil, errors.New("these metrics have no " + bucketMetric + "; want those of an etcd member")
	}
	counts, linesOfBound := map[float64]uint64{}, map[float64]int{}
	for _, sample := range samples {
		le := ""
		for _, label := range sample.GetLabel() {
			if label.GetName() == model.BucketLabel {
				le = label.GetValue()
			}
		}
		bound, err := strconv.ParseFloat(le, 64)
		if err != nil || !(bound > 0 && (bound <= maxTime.Seconds() || math.IsInf(bound, 1))) {
			return nil, fmt.Errorf("le=%.40q: want seconds, above 0 and at most %v, or +Inf", le, maxTime.Seconds())
		}
		count := sample.GetUntyped().GetValue()
		if !(count >= 0 && count <= float64(maxCount-counts[bound])) || count != math.Trunc(count) {
			return nil, fmt.Errorf("le=%.40q has the value %v; want the counts that /metrics prints, not a rate",
				le, count)
		}
		counts[bound] += uint64(count)
		linesOfBound[bound]++
	}
	// The histogram of each member or peer ends with +Inf, so no other bound has more lines.
	if len(counts) < 2 || linesOfBound[math.Inf(1)] < slices.Max(slices.Collect(maps.Values(linesOfBound))) {
		return nil, errors.New(`the histogram is incomplete; want all lines of ` + bucketMetric + `, up to le="+Inf"`)
	}
	return counts, nil
}
