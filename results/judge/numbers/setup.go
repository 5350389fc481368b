package numbers

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// Setup returns the part of the plan that a summary repeats.
func (i Info) Setup() results.Setup {
	s := i.Conditions.Setup
	s.Nodes = len(i.Nodes)
	s.ElectionTimeout = human.Millis(i.ElectionTimeout)
	s.Version = results.SystemVersion(i.Fact("Versions", "system"))
	s.NoPreVote = len(i.Args) > 0 && strings.HasPrefix(i.Args[0], "etcd-no-pre-vote")
	var delays []float64
	impairments := map[string]bool{}
	for path, shape := range i.Links {
		if slices.Contains(i.Nodes, path.From) && (s.Nodes == 1 || slices.Contains(i.Nodes, path.To)) {
			delays = append(delays, human.Millis(shape.Delay))
			s.LinkJitter = max(s.LinkJitter, human.Millis(shape.Jitter))
			shape.Delay = 0
			shape.Jitter = 0
			shape.Distribution = link.Uniform
			shape.Correlation.Jitter = 0
			if shape = shape.WithoutUplinks(); shape != (link.Shape{}) {
				impairments[shape.String()] = true
			}
		}
	}
	if len(delays) > 0 && !i.Elsewhere {
		s.LinkLatency = &[2]float64{slices.Min(delays), slices.Max(delays)}
	}
	s.Impairments = strings.Join(slices.Sorted(maps.Keys(impairments)), " or ")
	if links := i.regionLinks(); links.differ() {
		s.Impairments = links.String()
		if links.differIn(jitterPart) {
			s.LinkJitter = 0
		}
	}
	if uplinks := i.describeUplinks(); uplinks != "" {
		s.Impairments = strings.TrimPrefix(s.Impairments+", "+uplinks, ", ")
	}
	if rate := i.ChangedFlags["host-rate"]; rate != "" {
		s.Impairments = strings.TrimPrefix(s.Impairments+", host rate "+rate, ", ")
	}
	return s
}

// flagsWithFields are the flags that Setup describes in fields of their own, or that the summary's load does.
var flagsWithFields = []string{
	"number-nodes", "failure-timeout", "balance", "tls", "auth", "payload-size", "rate", "in-flight", "host-rate",
	"link-latency", "link-jitter", "link-loss", "link-burst", "link-rate", "link-mtu", "link-corrupt", "link-duplicate",
	"link-reorder", "region-rate",
}

// describeSetup adds to Info.Setup the other changed flags, and the defaults that decided this run's result.
func describeSetup(r *record, cluster *clusterState) results.Setup {
	s := r.Info.Setup()
	shown := map[string]string{}
	for name, value := range r.Info.ChangedFlags {
		if !slices.Contains(flagsWithFields, name) {
			shown[name] = value
		}
	}
	links := readLinkConditions(r)
	if name := r.Info.CongestionControl; name != "" && (links.lossOrRate || links.jitter) {
		shown[link.CongestionFlag] = name
	} else if shown[link.CongestionFlag] == link.CongestionHost { // a resumed matrix of an earlier release sets it
		delete(shown, link.CongestionFlag)
	}
	if idle := r.Info.Conditions.Keepalive; links.cut && idle != "" {
		shown["client-keepalive"] = idle
	}
	s.LossOrRateLimit, s.LockPause = links.lossOrRate, human.Millis(lockPause(r))
	s.SharedRate = links.sharedRate
	if r.Info.Conditions.SendBuffer > 0 {
		s.PeakInFlight = max(s.Payload, peakBytesWithin(r.H, 2*links.delay))
	}
	leader := cluster.Leaders().At(0)
	if !r.Info.Leaderless {
		s.FirstLeader = leader
	}
	s.LeaderRegion = r.Info.Regions[leader]
	if flags.ResolveRegion(r.Info.Regions, shown["leader"]) == s.LeaderRegion {
		delete(shown, "leader")
	}
	if len(shown) > 0 {
		s.Flags = &shown
	}
	return s
}

// linkConditions says what any link did at any time, by the plan or by a fault.
type linkConditions struct {
	lossOrRate, jitter, cut bool
	sharedRate              bool          // from one region to another; an uplink does not count
	delay                   time.Duration // the longest, one way
}

func readLinkConditions(r *record) linkConditions {
	c := linkConditions{lossOrRate: r.Info.HostRate > 0}
	layers := r.Info.Links.Layers()
	for _, shape := range r.Info.Links {
		c.sharedRate = c.sharedRate || shape.Shared.Link > 0
	}
	for i := range r.H.Events {
		if e := &r.H.Events[i]; e.Kind == history.Degraded {
			layers = append(layers, e.Overlay...)
			c.cut = c.cut || slices.ContainsFunc(e.Overlay, func(l history.Layer) bool { return l.Cut })
			isShared := func(l history.Layer) bool { return l.FromRegion != "" }
			c.sharedRate = c.sharedRate || slices.ContainsFunc(e.Overlay, isShared)
		}
	}
	for _, l := range layers {
		c.lossOrRate = c.lossOrRate || l.Lossy || l.Rate > 0
		c.jitter = c.jitter || l.Jitter > 0
		c.delay = max(c.delay, l.Delay)
	}
	return c
}

// peakBytesWithin returns how many bytes the busiest path delivered in that time, at its highest sampled rate.
func peakBytesWithin(h *history.History, d time.Duration) (peak int) {
	for _, kBPerSecond := range link.ReadTraffic(h).Rates {
		peak = max(peak, int(1e3*slices.Max(kBPerSecond)*d.Seconds()))
	}
	return peak
}

// lockPause returns how long lock holders paused, or 0 if none did.
func lockPause(r *record) time.Duration {
	if !r.Info.Conditions.HasLocks { // unpacking all operations of another workload would take long
		return 0
	}
	for _, o := range r.H.Each() {
		if o.Paused > 0 {
			return o.Paused
		}
	}
	return 0
}

// Fact returns the value of a fact, or "" if there is none.
func (i Info) Fact(group, name string) string {
	for _, f := range i.Facts {
		if f.Group == group && f.Name == name {
			return f.Value
		}
	}
	return ""
}
