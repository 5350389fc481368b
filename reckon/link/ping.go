package link

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/reckon-bench/reckon/reckon/text"
)

// Lines of ping on Linux, BSD and Windows, also translated: "64 bytes from ...: icmp_seq=1 ttl=57 time=21.1 ms" and
// "Reply from ...: bytes=32 time<1ms TTL=128".
var (
	pingReply = regexp.MustCompile(`(?:seq=|ttl=|[Bb]ytes=|^\s*Reply from ).*\pL([=<])(\d+(?:[.,]\d+)?) ?ms\b`)
	pingBegin = regexp.MustCompile(`(?m)^(PING6?[ (].*\bbytes|Pinging .* bytes of data)`)
)

// readPing returns the delays one way, in nanoseconds, of the replies in the output of ping. It returns none, and no
// error, for another kind of file.
func readPing(file []byte) (delays []float64, err error) {
	decoded, _, err := text.Decode(file)
	if err != nil {
		return nil, nil // the reader of tables says what the file is
	}
	isBreak := func(r rune) bool { return r == '\n' || r == '\r' }
	for line := range strings.FieldsFuncSeq(string(decoded), isBreak) {
		line, _, _ = strings.Cut(line, "#")
		reply := pingReply.FindStringSubmatch(line)
		if reply == nil || strings.Contains(line, "(DUP!)") {
			continue
		}
		trip, err := parseDelay(strings.Replace(reply[2], ",", ".", 1), "ms")
		if err != nil {
			return nil, err
		}
		if reply[1] == "<" { // somewhere between 0 and that
			trip /= 2
		}
		if len(delays) == maxTrace {
			return nil, fmt.Errorf("more than %d replies", maxTrace)
		}
		delays = append(delays, trip/2)
	}
	if len(delays) == 0 && pingBegin.Match(decoded) {
		return nil, errors.New("this output of ping has no reply with a time; want that of ping without -q")
	}
	return delays, nil
}
