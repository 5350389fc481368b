package cluster

import (
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"

	"github.com/reckon-bench/reckon/reckon/lib/stats"
)

// checkNoneArrived returns an error if a packet of the trains arrived before the given instant. Hosts
// whose interface is down may have sent none.
//
// The instant is the time of the heal. The links may count other packets as cut, so the heal may happen a few
// microseconds before a probe reaches the links. Such a probe arrives without having passed the cut.
func (v *Verifier) checkNoneArrived(trains []*Train, down map[string]bool, until time.Duration) (string, error) {
	total := 0
	var cut, refused, late []*Train
	for _, t := range trains {
		sent, _ := v.Prober.Delays(t)
		through, after := v.Prober.Arrivals(t, until)
		if through > 0 {
			return "", fmt.Errorf("%d of %d probes came through %s, which is cut", through, sent, t.Path)
		}
		n := v.packetsSent(t)
		if n < uint64(sent) && !down[t.Path.From] {
			return "", fmt.Errorf("%s would not send to %s, though its interface is up", t.Path.From, t.Path.To)
		}
		switch {
		case n > uint64(after):
			total += int(n) - after
			cut = append(cut, t)
		case after > 0:
			late = append(late, t)
		case sent > 0:
			refused = append(refused, t)
		}
	}
	var findings []string
	if len(late) > 0 {
		findings = append(findings, fmt.Sprintf("the links counted %d packets or more as cut on %s, "+
			"whose probes met the heal", cutProbes, pathList(late)))
	}
	if len(cut) > 0 {
		findings = append(findings, fmt.Sprintf("%d probes on %s were cut and none arrived", total, pathList(cut)))
	}
	if len(refused) > 0 {
		findings = append(findings, "no probe could even be sent on "+pathList(refused))
	}
	return strings.Join(findings, "; "), nil
}

// matchesPlan returns an error if the trains' measurements contradict the links in m. A train whose link may have
// changed counts only if all its measurements are as planned, and at least one train must count. If a later cut may
// have hit a train in flight, only the packets that arrived are judged.
func (v *Verifier) matchesPlan(m linkSnapshot, trains []*Train, unchanged map[*Train]bool) (string, error) {
	var matching, maybeCut []*Train
	lost := 0
	for _, t := range trains {
		s := m.links[t.Path]
		sent, delays := v.Prober.Delays(t)
		cut := len(delays) < sent && v.cutSince(m, t.Path)
		switch mismatch := shapeMismatch(s, sent, delays, v.Slack); {
		case mismatch != "" && unchanged[t] && (!cut || s.Cut):
			return "", fmt.Errorf("%s, which is to be %s, %s", t.Path, s, mismatch)
		case mismatch == "" && (unchanged[t] || len(delays) == sent):
			matching = append(matching, t)
		case unchanged[t] && mismatchAllowingLoss(s, sent, delays, v.Slack) == "":
			maybeCut = append(maybeCut, t)
			lost = lost + sent - len(delays)
		}
	}
	var findings []string
	if len(matching) > 0 {
		findings = append(findings, fmt.Sprintf("probes on %s met %s", pathList(matching), m.links[matching[0].Path]))
	}
	if len(maybeCut) > 0 {
		findings = append(findings, fmt.Sprintf("probes were sent on %s while it was %s, "+
			"and %d of them may have been taken by a later cut", pathList(maybeCut), m.links[maybeCut[0].Path], lost))
	}
	if len(findings) == 0 && len(trains) > 0 {
		return "", errTooSoon
	}
	return strings.Join(findings, "; "), nil
}

// shapeMismatch describes how a measurement contradicts shape s, or returns "" if it does not. It allows for other
// traffic on the path.
func shapeMismatch(s link.Shape, sent int, delays []time.Duration, slack time.Duration) string {
	// A rate has a queue, which other traffic may have filled.
	if lost := sent - len(delays); s.Rate == 0 && lost > link.Expect(s, sent, slack).Most {
		return fmt.Sprintf("lost %d of %d probes", lost, sent)
	}
	return mismatchAllowingLoss(s, sent, delays, slack)
}

// mismatchAllowingLoss is like shapeMismatch but allows any number of additional lost probes.
func mismatchAllowingLoss(s link.Shape, sent int, delays []time.Duration, slack time.Duration) string {
	e := link.Expect(s, sent, slack)
	lost := sent - len(delays)
	switch {
	case lost < e.Fewest:
		return fmt.Sprintf("lost %d of %d probes", lost, sent)
	case len(delays) < link.ProbePackets: // too few for a median
		return ""
	}
	if p50 := stats.Quantile(delays, 0.5); p50 < e.Floor || (s.Rate == 0 && p50 > e.Ceiling) {
		return fmt.Sprintf("delayed probes by %v", p50.Round(time.Microsecond))
	}
	return ""
}

// checkControlsPass returns an error if no packet of a train arrived on a path that is not cut.
func (v *Verifier) checkControlsPass(m linkSnapshot, trains []*Train, unchanged map[*Train]bool) (string, error) {
	var through []*Train
	for _, t := range trains {
		sent, delays := v.Prober.Delays(t)
		if len(delays) > 0 {
			through = append(through, t)
		} else if unchanged[t] && !v.cutSince(m, t.Path) {
			return "", fmt.Errorf("none of %d probes came through %s, which is not cut", sent, t.Path)
		}
	}
	if len(through) == 0 {
		return "", nil
	}
	return "probes still pass " + pathList(through), nil
}

// pathList names the paths, or the first few and the number of the others.
func pathList(trains []*Train) string {
	const few = 4
	var names []string
	for _, t := range trains[:min(few, len(trains))] {
		names = append(names, t.Path.String())
	}
	list := strings.Join(names, " ")
	if more := len(trains) - few; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
