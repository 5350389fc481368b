package flushtime

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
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

// A bucketLine is one cumulative count of a histogram.
type bucketLine struct {
	le    string // the bound, as it is written
	count float64
}

// These match a sample's labels, value and optional timestamp, and the bound among its labels. Prometheus's own parser
// would link protobuf into everything that imports package link.
var (
	sampleFields = regexp.MustCompile(
		`^\s*\{((?:\s*(?:\w+|"[^"]+")\s*=\s*"(?:[^"\\]|\\.)*"\s*,?)*)\s*\}\s*(\S+)(?:\s+-?\d+)?$`)
	boundLabel = regexp.MustCompile(`(?:^|,)\s*le\s*=\s*"([^"]*)"`)
)

// nameRest matches what makes a metric's name that of another, such as a recording rule's ":rate5m".
var nameRest = regexp.MustCompile(`^[\w:]`)

// readBuckets returns the lines of one metric, and ignores all others.
func readBuckets(metrics, bucketMetric string) (all []bucketLine, err error) {
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(metrics), "\n")
	for i, line := range lines {
		rest, hasPrefix := strings.CutPrefix(strings.TrimSpace(line), bucketMetric)
		if !hasPrefix || nameRest.MatchString(rest) {
			continue
		}
		b, ok := parseBucket(rest)
		if !ok {
			return nil, fmt.Errorf(`line %d: want %s{le="SECONDS"} COUNT`, i+1, bucketMetric)
		}
		all = append(all, b)
	}
	return all, nil
}

// parseBucket reads what follows the metric's name.
func parseBucket(text string) (b bucketLine, ok bool) {
	fields := sampleFields.FindStringSubmatch(text)
	if fields == nil {
		return b, false
	}
	bound := boundLabel.FindStringSubmatch(fields[1])
	count, err := strconv.ParseFloat(fields[2], 64)
	if bound == nil || err != nil {
		return b, false
	}
	return bucketLine{le: bound[1], count: count}, true
}

// cumulativeCounts returns how many events took at most each bound, in seconds.
func cumulativeCounts(metrics, bucketMetric string) (map[float64]uint64, error) {
	buckets, err := readBuckets(metrics, bucketMetric)
	if err != nil {
		return nil, err
	}
	if len(buckets) == 0 {
		return nil, errors.New("these metrics have no " + bucketMetric + "; want those of an etcd member")
	}
	counts := map[float64]uint64{}
	linesOfBound := map[float64]int{}
	for _, b := range buckets {
		le := b.le
		bound, err := strconv.ParseFloat(le, 64)
		if err != nil || !(bound > 0 && (bound <= maxTime.Seconds() || math.IsInf(bound, 1))) {
			return nil, fmt.Errorf("le=%.40q: want seconds, above 0 and at most %v, or +Inf", le, maxTime.Seconds())
		}
		count := b.count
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
