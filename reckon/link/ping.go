package link

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// Lines of ping on Linux, BSD and Windows, also translated: "64 bytes from ...: icmp_seq=1 ttl=57 time=21.1 ms" and
// "Reply from ...: bytes=32 time<1ms TTL=128".
var (
	pingReply    = regexp.MustCompile(`(?i)seq=|ttl=|bytes=|^\s*Reply from `)
	pingTime     = regexp.MustCompile(`\pL ?([=<])(\d+(?:[.,]\d+)?)\pZ?(?:ms\b|мс)`)
	pingSequence = regexp.MustCompile(`seq=(\d+)`)
	// pingLoss matches the only percentage in ping's summary: "30% packet loss" or "(perte 30%)".
	pingLoss  = regexp.MustCompile(`[ (](\d+(?:\.\d+)?)\pZ?%[ )]`)
	pingBegin = regexp.MustCompile(`(?m)^(PING6?[ (].*\bbytes|Pinging .* bytes of data)`)
)

// readPing reads the replies in the output of ping. It returns no delays, and no error, for another kind of file.
func readPing(file []byte) (m measuredDelays, err error) {
	decoded, err := human.DecodeText(file)
	if err != nil {
		return m, nil // the reader of tables says what the file is
	}
	m.kind = "rtt"
	first, last, hasSummary := math.MaxInt, -1, false // first and last are sequence numbers
	isBreak := func(r rune) bool { return r == '\n' || r == '\r' }
	for line := range strings.FieldsFuncSeq(string(decoded), isBreak) {
		line, _, _ = strings.Cut(line, "#")
		if !strings.ContainsAny(line, "=<%") {
			continue
		}
		if loss := pingLoss.FindStringSubmatch(line); loss != nil {
			m.lost, hasSummary = parsePercent(loss[1])
		}
		reply := pingTime.FindStringSubmatch(line)
		if reply == nil || !pingReply.MatchString(line) || strings.Contains(line, "(DUP!)") {
			continue
		}
		trip, err := parseDelay(strings.Replace(reply[2], ",", ".", 1), "ms")
		if err != nil {
			return m, err
		}
		if reply[1] == "<" { // somewhere between 0 and that
			trip /= 2
		}
		if len(m.delays) == maxTrace {
			return m, fmt.Errorf("more than %d replies", maxTrace)
		}
		m.delays = append(m.delays, trip/2)
		if sequence := pingSequence.FindStringSubmatch(line); sequence != nil {
			n, _ := strconv.Atoi(sequence[1])
			first, last = min(first, n), max(last, n)
		}
	}
	if len(m.delays) == 0 && pingBegin.Match(decoded) {
		return m, errors.New("this output of ping has no reply with a time; want that of ping without -q")
	}
	if !hasSummary && last > first {
		m.lost = max(0, 1-float64(len(m.delays))/(float64(last-first)+1))
	}
	return m, nil
}
