package linktest

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// The kernel defines what a correlation does. These rules state it in numbers that the kernel must meet too.
var correlationRules = []Rule{
	{
		"a correlation makes losses rarer and groups them, as in netem",
		"a netem line would lose other packets than it does in the kernel", correlatedLosses,
	},
	{
		"a correlation applies to duplicated, corrupted and reordered packets too",
		"a netem line would mean something else than it does in the kernel", correlatedChances,
	},
	{
		"a delay's correlation keeps its distribution, and a full one keeps the delay",
		"a netem line would have other latencies than it has in the kernel", correlatedDelays,
	},
}

// With this correlation, an event of this nominal probability happens to about 13 % of the packets. It follows
// another in about 36 % of the cases.
const (
	nominal     = 0.3
	correlation = 0.5
	repeated    = 0.365
)

// correlatedSigma is wider than sigmaAll: events that come in groups vary more, and the kernel does not take its first
// number from the seed.
const correlatedSigma = 7

// checkBursts returns an error unless the numbers, of n packets, are as many and as often successive as the correlation
// makes them.
func checkBursts(what string, numbers []int, n int) error {
	share := link.Shape{Loss: nominal, Correlation: link.Correlation{Loss: correlation}}.Uncorrelated().Loss
	if err := binomial(what, len(numbers), n, share, correlatedSigma); err != nil {
		return err
	}
	slices.Sort(numbers)
	successive := len(numbers) - len(runs(numbers))
	return binomial(what+" after another", successive, len(numbers), repeated, correlatedSigma)
}

func correlatedLosses(l *Lab) {
	const n = 5000
	l.start(testSeed, 2)
	f := l.flow(there)
	s := link.Shape{Loss: nominal, Correlation: link.Correlation{Loss: correlation}}
	l.shape(s)
	l.must(describe(s), checkBursts("lost", missing(f.through(n), n), n))
	l.shape(link.Shape{Loss: nominal})
	l.must("after the correlation has ended", binomial("lost", n-len(numbers(f.through(n))), n, nominal, sigmaAll))
}

func correlatedChances(l *Lab) {
	const n = 2000
	l.start(testSeed, 2)

	l.shape(link.Shape{Duplicate: nominal, Correlation: link.Correlation{Duplicate: correlation}})
	var twice []int
	arrived := numbers(l.flow(there).through(n))
	slices.Sort(arrived)
	for i := 1; i < len(arrived); i++ {
		if arrived[i] == arrived[i-1] {
			twice = append(twice, arrived[i])
		}
	}
	l.must("with a correlation", checkBursts("duplicated", twice, n))

	l.shape(link.Shape{Corrupt: nominal, Correlation: link.Correlation{Corrupt: correlation}})
	f := l.flowTo(there, udpPort+1)
	f.size = 500 // so that nearly every flipped bit is in the payload
	l.must("with a correlation", checkBursts("damaged", missing(f.through(n), n), n))

	s := link.Shape{Delay: 200 * time.Millisecond, Reorder: nominal}
	s.Correlation.Reorder = correlation
	l.shape(s)
	var overtook []int
	for _, a := range l.flowTo(there, udpPort+2).all(n, n/5) {
		if a.took < s.Delay-time.Millisecond {
			overtook = append(overtook, a.number)
		}
	}
	l.must("with a correlation", checkBursts("overtook", overtook, n))
}

func correlatedDelays(l *Lab) {
	s := link.Shape{Delay: spreadDelay, Jitter: spread, Distribution: link.Normal}
	s.Correlation.Jitter = 0.75
	l.start(testSeed, 2)
	f := l.flow(there)
	l.shape(s)
	var took []time.Duration
	for _, a := range f.all(samples, samples/4) {
		took = append(took, a.took)
	}
	l.must(describe(s), delays(took, s, slack(), neverByChance))

	// Packets with one delay keep their order, however late a busy machine makes them. Of others, half would not.
	s.Correlation.Jitter = 1
	l.shape(s)
	got := numbers(f.all(round, round))
	overtaken := 0
	for i := 1; i < len(got); i++ {
		if got[i] < got[i-1] {
			overtaken++
		}
	}
	if overtaken > round/10 {
		l.fail("%s %d of %d packets were overtaken, so their delays differ", describe(s), overtaken, round)
	}
}
