package results

import (
	"iter"
	"time"
)

const (
	foldWindow = time.Second
	maxPending = 1000 // lines that wait for repeats
)

// FoldLogs drops the lines that repeat one of the last second, and counts them in that line. A node's repeat has the same
// level, message, peers and error. Any other process must repeat its previous line exactly, so that changes of its
// state keep their order. Nothing is folded across an event.
func FoldLogs(lines iter.Seq[LogLine]) iter.Seq[LogLine] {
	key := func(l *LogLine) [4]string { return [4]string{l.Source, l.Level, l.Message, l.subject} }
	return func(yield func(LogLine) bool) {
		var pending []*LogLine
		byKey := map[[4]string]*LogLine{}
		previous := map[string]*LogLine{}
		flushUntil := func(at time.Duration) bool {
			for len(pending) > maxPending || (len(pending) > 0 && pending[0].At <= at) {
				if !yield(*pending[0]) {
					return false
				}
				if k := key(pending[0]); byKey[k] == pending[0] {
					delete(byKey, k)
				}
				pending = pending[1:]
			}
			return true
		}
		for line := range lines {
			until := line.At - foldWindow
			if line.Source == LogReckon {
				until = LogEnd
			}
			if !flushUntil(until) {
				return
			}
			first := byKey[key(&line)]
			if first != nil && (first == previous[line.Source] || nodeName.MatchString(line.Source)) {
				first.Repeats++
				continue
			}
			pending, byKey[key(&line)], previous[line.Source] = append(pending, &line), &line, &line
		}
		flushUntil(LogEnd)
	}
}
