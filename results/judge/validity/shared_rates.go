package validity

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// The code in this file verifies the queues that regions share. Probes bypass them, so it counts the bytes that their
// paths delivered.

const (
	sharedRateTolerance = 1.05 // the factor by which a queue may exceed its rates
	// edgeTime is how far a change of the links may be from its event, and how long a fast queue takes to drain.
	edgeTime = 200 * time.Millisecond
	// probedPaths is about how many of a queue's paths are probed when the links change.
	probedPaths = 4
)

// sharedRates returns the paths that passed a shared queue.
func (c *linkChecker) sharedRates() link.Matrix {
	return replay.New(c.history.Events, c.plan.Links, c.plan.Setting.Leaderless).SharedRates()
}

// checkSharedRates checks that no shared queue sent more during the load than its rates allow.
func (c *linkChecker) checkSharedRates() {
	hasSharedRate := func(e history.Event) bool {
		return slices.ContainsFunc(e.Overlay, func(l history.Layer) bool { return l.FromRegion != "" })
	}
	if len(c.plan.Links.SharedQueues()) == 0 && !slices.ContainsFunc(c.history.Events, hasSharedRate) {
		return
	}
	timeline := replay.New(c.eventsWithHandovers(), c.plan.Links, c.plan.Setting.Leaderless)
	run := replay.ReadBottlenecks(c.history, timeline, 0)
	count := c.newByteCount(run.Traffic)
	for _, queue := range run.SharedLinks() {
		if sent, allowed := count.of(queue); sent > allowed {
			c.harnessDefect(Traffic, "the queue %s sent %s during the load; its rate allows at most %s",
				queue.Name, human.Size(sent), human.Size(allowed))
		}
	}
}

// eventsWithHandovers returns the events with each replaced overlay removed when its successor is applied, as the links
// do it. Its own event is earlier, which would leave a moment without a rate between all rows of a trace.
func (c *linkChecker) eventsWithHandovers() []history.Event {
	events := slices.Clone(c.history.Events)
	restored := map[int]*history.Event{}
	for i, e := range events {
		n, isNumbered := e.InjectionNumber()
		switch {
		case !isNumbered || n >= len(c.plan.Injections):
		case e.Kind == history.Restored:
			restored[n] = &events[i]
		case e.Kind == history.Degraded && c.plan.Injections[n].Replaces && restored[n-1] != nil:
			restored[n-1].At = e.At
		}
	}
	return events
}

// A byteCount compares what shared queues sent with what they may send. Its times are in seconds of the load.
type byteCount struct {
	samples     link.Traffic
	delay       float64   // the longest of any path; a simulated packet is counted when it arrives
	linkChanges []float64 // when faults changed the links, which probes then verify
	probeBytes  float64   // what bypasses a queue at each of those
}

func (c *linkChecker) newByteCount(samples link.Traffic) byteCount {
	count := byteCount{samples: samples}
	var added []history.Layer
	for _, e := range c.history.Events {
		if e.Kind == history.Degraded || e.Kind == history.Restored {
			added = append(added, e.Overlay...)
			count.linkChanges = append(count.linkChanges, (e.At - c.loadStart).Seconds())
		}
	}
	planned := c.plan.Links.Layers()
	count.delay = (longestDelay(planned) + longestDelay(added)).Seconds()
	probes := link.ProbePackets
	isLossy := func(l history.Layer) bool { return l.Lossy }
	if c.plan.HasMTU() || slices.ContainsFunc(planned, isLossy) || slices.ContainsFunc(added, isLossy) {
		probes = link.ProbeLossyPackets
	}
	if !c.plan.Simulated {
		count.probeBytes = float64(probedPaths * probes * link.ProbeBytes)
	}
	return count
}

func longestDelay(layers []history.Layer) (longest time.Duration) {
	for _, l := range layers {
		longest = max(longest, link.ProbeLatest(link.Shape{Delay: l.Delay, Jitter: l.Jitter}))
	}
	return longest
}

// of returns the bytes that the queue sent while it had a rate, and the most that it may have sent.
func (c byteCount) of(queue replay.LimitedLink) (sent, allowed float64) {
	for first := 0; first < len(queue.Limits); first++ {
		end := first
		for end < len(queue.Limits) && queue.Limits[end] > 0 {
			end++
		}
		if end > first {
			s, a := c.ofSamples(queue, first, end)
			sent += s
			allowed += a
		}
		first = end
	}
	return sent, allowed
}

// ofSamples is like of, for the samples from first up to end, which all have a limit. It leaves out those that may
// still, or already, count packets from a time without one.
func (c byteCount) ofSamples(queue replay.LimitedLink, first, end int) (sent, allowed float64) {
	const bytesPerKB = 1000
	from := c.samples.From[first]
	to := c.samples.To[end-1]
	if first > 0 {
		from += edgeTime.Seconds() + c.delay
	}
	if end < len(queue.Limits) {
		to -= edgeTime.Seconds()
	}
	for i := first; i < end; i++ {
		if from <= c.samples.From[i] && c.samples.To[i] <= to {
			seconds := c.samples.To[i] - c.samples.From[i]
			sent += bytesPerKB * queue.Rates[i] * seconds
			allowed += bytesPerKB * queue.Limits[i] * seconds * sharedRateTolerance
		}
	}
	if allowed == 0 {
		return 0, 0
	}
	for _, at := range c.linkChanges {
		if c.samples.From[first] <= at && at <= to {
			allowed += c.probeBytes
		}
	}
	peak := bytesPerKB * slices.Max(queue.Limits[first:end])
	burst := float64(link.QueueBytes(uint64(8*peak))) + peak*c.delay
	return sent, allowed + burst
}
