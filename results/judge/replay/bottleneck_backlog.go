package replay

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

const (
	// minRoundTrip stands in for the round trip of faster links. A busy CPU makes bytes wait that long.
	minRoundTrip = 10 * time.Millisecond
	// catchUpTime is how long a node may take to get what it has missed, once TCP sends again.
	catchUpTime = 2 * time.Second
	// minBacklogSamples is how many samples can show that bytes keep waiting.
	minBacklogSamples = 2
)

// Unsent returns the path's unsent bytes in each sample of the traffic. counts is false for a sample in which TCP's
// state is not known, or in which the path was interrupted or still recovered from that.
func (b Bottlenecks) Unsent(path link.Path) (bytes []float64, counts []bool) {
	interruptions := b.timeline.Spans(func(s *State) bool {
		isDown := func(host string) bool { return s.Stopped(host) || s.Exited(host) }
		return s.Shape(path).Cut || s.Shape(path.Back()).Cut || isDown(path.From) || isDown(path.To)
	})
	for _, e := range b.events { // the record does not say on which paths connections were silenced
		if e.Kind == history.Injected && trait.Has(e.Injection().Fault, reckon.Silent) {
			interruptions = append(interruptions, history.Span{From: e.At - e.Injection().Took, To: e.At})
		}
	}
	for i, s := range interruptions {
		interruptions[i].To = b.caughtUp(path, s.To)
	}
	for i, sockets := range b.Traffic.Sockets {
		at := b.instant(b.Traffic.To[i])
		explains := func(s history.Span) bool { return s.From <= at && at <= s.To }
		bytes = append(bytes, float64(sockets[path].Unsent))
		counts = append(counts, sockets != nil && !slices.ContainsFunc(interruptions, explains))
	}
	return bytes, counts
}

// caughtUp returns when a path that was healed at that time has delivered again for catchUpTime, or outage.Never.
func (b Bottlenecks) caughtUp(path link.Path, healed time.Duration) time.Duration {
	for i, rate := range b.Traffic.Rates[path] {
		if rate > 0 && b.instant(b.Traffic.To[i]) > healed {
			return max(healed, b.instant(b.Traffic.From[i])) + catchUpTime
		}
	}
	return outage.Never
}

// backlog returns nil if the record has no samples of TCP's state.
func (b Bottlenecks) backlog(phases []Phase) *results.TCPBacklog {
	paths, sampled := b.Traffic.BackloggedPaths()
	if !sampled {
		return nil
	}
	var worst results.TCPBacklog
	for _, path := range paths {
		_, counts := b.Unsent(path)
		for _, p := range phases {
			samples := slices.DeleteFunc(b.samplesIn(p), func(i int) bool { return !counts[i] })
			if len(samples) < minBacklogSamples {
				continue
			}
			if backlog := b.backlogOf(path, samples); isWorse(backlog.Full, backlog.Unsent, worst.Full, worst.Unsent) {
				worst, worst.Phase = backlog, p.Name
			}
		}
	}
	return &worst
}

// backlogOf returns the path's backlog in the samples.
func (b Bottlenecks) backlogOf(path link.Path, samples []int) results.TCPBacklog {
	var unsent []float64
	var segments, retransmitted uint64
	var bytesPerRoundTrip float64
	for _, i := range samples {
		sockets := b.Traffic.Sockets[i][path]
		state := b.timeline.At(b.instant(b.Traffic.To[i]))
		unsent = append(unsent, float64(sockets.Unsent))
		segments = segments + sockets.Segments
		retransmitted = retransmitted + sockets.Retransmitted
		if rates := b.Traffic.Rates[path]; rates != nil {
			roundTrip := max(minRoundTrip, state.Shape(path).Delay+state.Shape(path.Back()).Delay)
			bytesPerRoundTrip += 1000 * rates[i] * roundTrip.Seconds() / float64(len(samples))
		}
	}
	slices.Sort(unsent)
	median := stats.Quantile(unsent, 0.5)
	return results.TCPBacklog{
		Path: path.String(), Unsent: median, Full: median > bytesPerRoundTrip, // by Little's law
		Retransmitted: stats.Round(min(1, float64(retransmitted)/float64(max(1, segments))), 4),
	}
}
