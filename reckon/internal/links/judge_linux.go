package links

import (
	"fmt"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/expect"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/stats"
)

// checkNoneArrived returns an error if a packet of the trains arrived before the given instant. Hosts
// whose interface is down may have sent none.
//
// The instant is the time of the heal. The links may count other packets as cut, so the heal may happen a few
// microseconds before a probe reaches the links. Such a probe arrives without having passed the cut.
func (v *Verifier) checkNoneArrived(ts []*Train, down map[string]bool, until time.Duration) (string, error) {
	total := 0
	var cut, refused, late []*Train
	for _, t := range ts {
		sent, _ := v.Prober.Account(t)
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
	var said []string
	if len(late) > 0 {
		said = append(said, fmt.Sprintf("the links counted %d packets or more as cut on %s, whose probes met the heal", cutProbes, pathList(late)))
	}
	if len(cut) > 0 {
		said = append(said, fmt.Sprintf("%d probes on %s were cut and none arrived", total, pathList(cut)))
	}
	if len(refused) > 0 {
		said = append(said, "no probe could even be sent on "+pathList(refused))
	}
	return strings.Join(said, "; "), nil
}

// matchesPlan returns an error if the trains' measurements contradict the links in m. A train whose link may have
// changed counts only if all its measurements are as planned, and at least one train must count. If a later cut may
// have hit a train in flight, only the packets that arrived are judged.
func (v *Verifier) matchesPlan(m linkSnapshot, ts []*Train, met map[*Train]bool) (string, error) {
	var judged, taken []*Train
	lost := 0
	for _, t := range ts {
		s := m.links[t.Path]
		sent, delays := v.Prober.Account(t)
		cut := v.Net.Links()[t.Path].Cut || (len(delays) < sent && !v.unchangedSince(m, t.Path)) // a later cut may have dropped packets in flight
		switch why := shapeMismatch(s, sent, delays, v.Slack); {
		case why != "" && met[t] && (!cut || s.Cut):
			return "", fmt.Errorf("%s, which is to be %s, %s", t.Path, s, why)
		case why == "" && (met[t] || len(delays) == sent):
			judged = append(judged, t)
		case met[t] && mismatchAllowingLoss(s, sent, delays, v.Slack) == "":
			taken, lost = append(taken, t), lost+sent-len(delays)
		}
	}
	var said []string
	if len(judged) > 0 {
		said = append(said, fmt.Sprintf("probes on %s met %s", pathList(judged), m.links[judged[0].Path]))
	}
	if len(taken) > 0 {
		said = append(said, fmt.Sprintf("probes were sent on %s while it was %s, and %d of them may have been taken by a later cut", pathList(taken), m.links[taken[0].Path], lost))
	}
	if len(said) == 0 && len(ts) > 0 {
		return "", errTooSoon
	}
	return strings.Join(said, "; "), nil
}

// shapeMismatch describes how a measurement contradicts shape s, or returns "" if it does not. It allows for other
// traffic on the path.
func shapeMismatch(s link.Shape, sent int, delays []time.Duration, slack time.Duration) string {
	if lost := sent - len(delays); s.Rate == 0 && lost > expect.Of(s, sent, slack).Most { // a rate has a queue, which other traffic may have filled
		return fmt.Sprintf("lost %d of %d probes", lost, sent)
	}
	return mismatchAllowingLoss(s, sent, delays, slack)
}

// mismatchAllowingLoss is like shapeMismatch but allows any number of additional lost probes.
func mismatchAllowingLoss(s link.Shape, sent int, delays []time.Duration, slack time.Duration) string {
	e, lost := expect.Of(s, sent, slack), sent-len(delays)
	switch {
	case lost < e.Fewest:
		return fmt.Sprintf("lost %d of %d probes", lost, sent)
	case len(delays) < expect.Packets: // too few for a median
		return ""
	}
	if p50 := stats.Quantile(delays, 0.5); p50 < e.Floor || (s.Rate == 0 && p50 > e.Ceiling) {
		return fmt.Sprintf("delayed probes by %v", p50.Round(time.Microsecond))
	}
	return ""
}

// checkControlsPass returns an error if no packet of a train arrived on a path that is not cut.
func (v *Verifier) checkControlsPass(m linkSnapshot, ts []*Train) (string, error) {
	var through []*Train
	for _, t := range ts {
		sent, delays := v.Prober.Account(t)
		if len(delays) > 0 {
			through = append(through, t)
		} else if v.unchangedSince(m, t.Path) {
			return "", fmt.Errorf("none of %d probes came through %s, which is not cut", sent, t.Path)
		}
	}
	if len(through) == 0 {
		return "", nil
	}
	return "probes still pass " + pathList(through), nil
}

// pathList names the paths, or the first few and the number of the others.
func pathList(ts []*Train) string {
	const few = 4
	var names []string
	for _, t := range ts[:min(few, len(ts))] {
		names = append(names, t.Path.String())
	}
	list := strings.Join(names, " ")
	if more := len(ts) - few; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
