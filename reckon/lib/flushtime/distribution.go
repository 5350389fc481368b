// Package flushtime has the measured times of a disk's fsyncs: it reads them from users' files, writes them on one
// line for plans, and draws from them. Its reader of etcd's histograms also serves for round trips.
package flushtime

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sort"
	"strconv"
	"strings"
	"time"
)

// maxTime bounds the time of one fsync.
const maxTime = time.Hour

// maxCount bounds the number of fsyncs, so that sums of counts cannot overflow.
const maxCount = 1 << 53

// A bucket has the fsyncs that took from low to high. Their times are spread evenly over that range.
type bucket struct {
	low, high time.Duration
	upTo      uint64 // fsyncs in this bucket and those before it
}

// A Distribution is a histogram of fsync times. It keeps counts, not a sample or a table of quantiles, so that one
// fsync in a million keeps its share. The zero value is empty.
type Distribution struct {
	buckets    []bucket
	perMillion bool // the counts are shares, because the source had only percentiles

	warnings []string // about how its file was read
}

// perMillionSuffix follows each count that is a share.
const perMillionSuffix = "ppm"

// add appends a bucket above all others.
func (d *Distribution) add(low, high time.Duration, count uint64) {
	if count > 0 {
		d.buckets = append(d.buckets, bucket{low, high, d.count() + count})
	}
}

func (d Distribution) count() uint64 {
	if len(d.buckets) == 0 {
		return 0
	}
	return d.buckets[len(d.buckets)-1].upTo
}

// Draw returns a random time. The distribution must not be empty.
func (d Distribution) Draw(rng *rand.Rand) time.Duration { return d.Quantile(rng.Float64()) }

// Quantile returns the time that a share q of the fsyncs do not exceed. The distribution must not be empty.
func (d Distribution) Quantile(q float64) time.Duration {
	rank := q * float64(d.count())
	i := sort.Search(len(d.buckets)-1, func(i int) bool { return float64(d.buckets[i].upTo) > rank })
	b := d.buckets[i]
	before := 0.
	if i > 0 {
		before = float64(d.buckets[i-1].upTo)
	}
	return b.low + time.Duration((rank-before)/(float64(b.upTo)-before)*float64(b.high-b.low))
}

// Summary describes the distribution for people.
func (d Distribution) Summary() string {
	at := func(q float64) time.Duration { return d.Quantile(q).Round(10 * time.Microsecond) }
	source := fmt.Sprintf("%d fsyncs", d.count())
	if d.perMillion {
		source = "fsync percentiles"
	}
	return fmt.Sprintf("%s with a median of %v, a p99 of %v and a maximum of %v", source, at(0.5), at(0.99), at(1))
}

// String returns the buckets with their counts as Parse reads them: "1ms-2ms:980,512ms-1.024s:20".
func (d Distribution) String() string {
	var all []string
	before := uint64(0)
	suffix := ""
	if d.perMillion {
		suffix = perMillionSuffix
	}
	for _, b := range d.buckets {
		all = append(all, fmt.Sprintf("%v-%v:%d%s", b.low, b.high, b.upTo-before, suffix))
		before = b.upTo
	}
	return strings.Join(all, ",")
}

var errBuckets = errors.New("want ascending ranges of at most 1h with their counts, such as 1ms-2ms:980,500ms-1s:20")

// Parse reads what String returns of a distribution that is not empty.
func Parse(s string) (d Distribution, err error) {
	last := time.Duration(0)
	for item := range strings.SplitSeq(s, ",") {
		times, number, _ := strings.Cut(item, ":")
		number, d.perMillion = strings.CutSuffix(number, perMillionSuffix)
		from, to, _ := strings.Cut(times, "-")
		low, lowErr := time.ParseDuration(from)
		high, highErr := time.ParseDuration(to)
		count, countErr := strconv.ParseUint(number, 10, 64)
		if errors.Join(lowErr, highErr, countErr) != nil || low < last || high < low || high > maxTime ||
			count == 0 || count > maxCount-d.count() {
			return Distribution{}, errBuckets
		}
		d.add(low, high, count)
		last = high
	}
	return d, nil
}
