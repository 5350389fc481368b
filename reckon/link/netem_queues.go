package link

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// shownQueue matches a line of tc qdisc show.
var shownQueue = regexp.MustCompile(`(?m)^[ \t]*qdisc .*`)

// A queueLine is the words of a queue in the output of tc qdisc show. The first is its kind.
type queueLine []string

// option returns the word after the name, or "".
func (q queueLine) option(name string) string {
	if i := slices.Index(q, name); i >= 0 && i+1 < len(q) {
		return q[i+1]
	}
	return ""
}

// isInSeriesWith reports whether packets may pass both queues. They do not if the queues belong to two devices, or to
// two classes of one parent.
func (q queueLine) isInSeriesWith(other queueLine) bool {
	parent, _, hasParent := strings.Cut(q.option("parent"), ":")
	areSiblings := hasParent && strings.HasPrefix(other.option("parent"), parent+":")
	return q.option("dev") == other.option("dev") && !areSiblings
}

// rateOptions has the kinds of queue that limit a rate, with the option that shows it. Those of htb and hfsc belong to
// their classes, which tc qdisc show does not print.
var rateOptions = map[string]string{"tbf": "rate", "cake": "bandwidth", "htb": "", "hfsc": ""}

// selectNetemQueue returns the line of the only netem queue in the output of tc qdisc show, and the queues that can
// limit the rate of its packets. It returns any other text unchanged.
func selectNetemQueue(text string) (line string, shapers []queueLine) {
	shown := shownQueue.FindAllString(text, -1)
	if len(shown) == 1 && !strings.Contains(text, "Sent ") { // its options may be wrapped
		shown[0] = text[strings.Index(text, shown[0]):]
	}
	var netem []string
	for queue := range strings.SplitSeq(strings.Join(shown, "\n"), "qdisc ") {
		kind, _, _ := strings.Cut(queue, " ")
		if _, limitsRate := rateOptions[kind]; limitsRate {
			shapers = append(shapers, strings.Fields(queue))
		} else if kind == "netem" {
			netem = append(netem, queue)
		}
	}
	if len(netem) != 1 {
		return text, nil
	}
	isApart := func(q queueLine) bool { return !q.isInSeriesWith(strings.Fields(netem[0])) }
	return netem[0], slices.DeleteFunc(shapers, isApart)
}

// A shaper is a queue beside netem that limits the rate of its packets.
type shaper struct {
	kind string
	rate uint64 // bits a second; 0 if it is not known
}

func (s shaper) String() string {
	if s.rate == 0 {
		return s.kind
	}
	return fmt.Sprintf("%s %s %dbit", s.kind, rateOptions[s.kind], s.rate)
}

// readShapers reads the rates of the queues, and leaves out those that have no limit.
func readShapers(queues []queueLine) (all []shaper, err error) {
	for _, q := range queues {
		kind := q[0]
		option := rateOptions[q[0]]
		word := q.option(option)
		if word == "unlimited" {
			continue
		}
		bits, _, ok := tcQuantity(word, tcRates)
		if word != "" && (!ok || bits > maxRate) {
			return nil, fmt.Errorf("%s %s %q: want a rate such as 2mbit", kind, option, word)
		}
		all = append(all, shaper{kind, uint64(bits)})
	}
	return all, nil
}

// shaperRate returns the lowest known rate of the shapers, or 0.
func (v *netemValue) shaperRate() (rate uint64) {
	for _, s := range v.shapers {
		rate = lowerRate(rate, s.rate)
	}
	return rate
}

// shaperNotes returns a note for each shaper whose rate is not known.
func (v *netemValue) shaperNotes() (all []string) {
	for _, s := range v.shapers {
		if s.rate == 0 {
			all = append(all, "the rate of "+s.kind+" does not apply: add it to the line of netem")
		}
	}
	return all
}
