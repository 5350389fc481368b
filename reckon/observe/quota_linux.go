package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon/external"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

const (
	// minKeyOverhead is how many bytes the database needs for a write at least, besides its key and value.
	minKeyOverhead = 48
	// inUseMetric is the part of the database's size that is not free for new writes.
	inUseMetric = "etcd_mvcc_db_total_size_in_use_in_bytes"
	// assumedQuotaHint ends a message about a quota that is only assumed.
	assumedQuotaHint = "; that is etcd's default quota, as the member does not tell its own: " +
		"give it by --quota-backend-bytes"
)

// maxSize returns the size up to which a guest may fill the member.
func (s *Session) maxSize(v external.Vitals) int64 {
	if quota, _ := s.quota(v); quota > 0 {
		return int64(fullFrom * float64(quota))
	}
	return unlimited
}

// checkPreloadFits returns an error if the preload is certain to fill a member beyond maxSize.
func (s *Session) checkPreloadFits() error {
	var fullest Member
	room := int64(unlimited)
	for _, m := range s.members {
		if limit := s.maxSize(m.Vitals); m.Down == nil && limit != unlimited {
			if free := limit - cmp.Or(int64(m.Sample[inUseMetric]), m.Size); free < room {
				fullest = m
				room = free
			}
		}
	}
	if room == unlimited || !s.preloadExceeds(room) {
		return nil
	}
	quota, assumed := s.quota(fullest.Vitals)
	why := fmt.Sprintf("the preload does not fit: lower --max-key or --payload-size, so that it needs less than %s; "+
		"more would fill %s beyond %s of its quota of %s",
		human.Size(float64(room)), fullest.Endpoint, human.Share(fullFrom), human.Size(float64(quota)))
	if assumed {
		why += assumedQuotaHint
	}
	return errors.New(why)
}

// preloadExceeds reports whether the preload needs more than that many bytes.
func (s *Session) preloadExceeds(room int64) bool {
	for client := range s.Plan.Setting.Clients {
		for _, w := range s.Plan.Preloaders() {
			for op := range w.Value.Preload(s.Plan.Setting, client, 0) {
				if room -= int64(len(s.Access.Prefix) + len(op.Key) + len(op.Value) + minKeyOverhead); room < 0 {
					return true
				}
			}
		}
	}
	return false
}

// checkFitness stops all writes if the member's status shows an alarm or too little room. The status was requested at
// the time sent.
func (s *Session) checkFitness(member string, v external.Vitals, sent time.Duration) {
	if why := s.reasonNotToWrite(v); why != "" {
		s.stopWrites("%s: %s", member, why)
	}
	s.budget.notePoll(member, s.maxSize(v)-v.Size, sent)
}

// stopWrites refuses all further writes, and cuts the run short.
func (s *Session) stopWrites(format string, args ...any) {
	s.cut(format, args...)
	s.readOnly.Store(true)
}

var errReadOnly = errors.New("reckon has stopped writing, to protect the cluster")

// admitWrite is the run's external.AdmitWrite. It ends the run at a write that might fill a member beyond maxSize. The
// preload waits for the next polls instead. The load cannot, because the wait would count as the store's latency.
func (s *Session) admitWrite(ctx context.Context, bytes int) (done func(history.Outcome), err error) {
	for !s.readOnly.Load() {
		preloading := s.preloading.Load()
		r, fullest, mayFit := s.budget.reserve(bytes)
		switch {
		case fullest == "":
			sent := s.journal.Clock.Now()
			return func(outcome history.Outcome) {
				now := s.journal.Clock.Now()
				s.budget.finish(r, outcome, now)
				if preloading && outcome == history.OK { // the load driver reports only the load's latencies
					s.latencies.addOne(now - sent)
				}
			}, nil
		case preloading && mayFit:
			if err := clock.Sleep(ctx, statusEvery/4); err != nil {
				return nil, err
			}
		default:
			s.stopWrites("%s: further writes could use more than %s of its quota", fullest, human.Share(fullFrom))
		}
	}
	return nil, errReadOnly
}
