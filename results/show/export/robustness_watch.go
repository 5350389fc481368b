package export

import (
	"encoding/json"
	"io"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The types of watch.json (model/watch.go, model/replay.go).
type (
	watchOperation struct {
		Request   watchRequest
		Responses []watchResponse `json:",omitempty"`
	}
	watchRequest struct {
		Key                string
		Revision           int64
		WithPrefix         bool
		WithProgressNotify bool
	}
	watchResponse struct {
		Events           []watchEvent  `json:",omitempty"`
		IsProgressNotify bool          `json:",omitempty"`
		Revision         int64         `json:",omitempty"`
		Time             time.Duration `json:",omitempty"`
		Error            string        `json:",omitempty"`
	}
	watchEvent struct {
		Type     string
		Key      string
		Value    value
		Revision int64
		IsCreate bool `json:",omitempty"`
	}
)

// writeRobustnessWatches writes watch.json of a client report, which the validators read beside
// operations.json: a watch for each time that a stream was opened. One that was to begin with the
// next change has the revision at which the store confirmed that it did. each calls do with the
// notices of the run.
func writeRobustnessWatches(w io.Writer, each func(do func(*history.Notice) error) error) error {
	var all []*watchOperation
	open := map[string]*watchOperation{}
	err := each(func(n *history.Notice) error {
		x := open[n.Stream]
		if n.Kind == history.WatchOpened {
			x = &watchOperation{Request: watchRequest{Key: n.Key, Revision: n.From, WithPrefix: n.Prefix, WithProgressNotify: true}}
			open[n.Stream], all = x, append(all, x)
		}
		if x == nil {
			return nil // of a stream whose beginning is not on record
		}
		r := watchResponse{Revision: n.Store, Time: n.At, Error: n.Error}
		switch n.Kind {
		case history.WatchCreated:
			if x.Request.Revision == 0 {
				x.Request.Revision = n.Store + 1
			}
			return nil
		case history.WatchEvents:
			for _, c := range n.Changes {
				e := watchEvent{Type: putAction, Key: c.Key, Value: value{Value: c.Value}, Revision: c.Revision, IsCreate: c.Version == 1}
				if c.Deleted {
					e = watchEvent{Type: deleteAction, Key: c.Key, Revision: c.Revision}
				}
				r.Events = append(r.Events, e)
			}
		case history.WatchProgress:
			r.IsProgressNotify = true
		case history.WatchCanceled:
		default:
			return nil
		}
		x.Responses = append(x.Responses, r)
		return nil
	})
	if err != nil {
		return err
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	for _, x := range all {
		if err := enc.Encode(x); err != nil {
			return err
		}
	}
	return nil
}
