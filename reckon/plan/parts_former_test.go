package plan

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// A revisingStore has the former method Revisions, and may also return that from Info.
type revisingStore struct {
	reckon.System
	method, field reckon.Revisions
}

func (s revisingStore) Revisions() reckon.Revisions { return s.method }

var _ reckon.Describer[reckon.SystemInfo] = revisingStore{}

func (s revisingStore) Info() reckon.SystemInfo { return reckon.SystemInfo{Revisions: s.field} }

type (
	servingStore    struct{ reckon.System }
	forgettingStore struct{ reckon.System }
	addressedStore  struct{ reckon.System }
	closedWorkload  struct{ reckon.Workload }
	slowWorkload    struct{ reckon.Workload }
	frontedWorkload struct{ reckon.Workload }
	salvagingFault  struct{ reckon.Fault }
	compactingFault struct{ reckon.Fault }
)

func (servingStore) Serving() reckon.Serving            { return reckon.Serving{Leaderless: true} }
func (forgettingStore) Forgets() bool                   { return true }
func (closedWorkload) InFlight() int                    { return 4 }
func (slowWorkload) Lasts(reckon.Setting) time.Duration { return time.Minute }
func (salvagingFault) Salvages() bool                   { return true }
func (compactingFault) Compacts() bool                  { return true }

func (addressedStore) Endpoints([]reckon.Member) []string { return []string{"nats://n1"} }

func (frontedWorkload) DialFront(context.Context, []reckon.Member, reckon.Dial) (reckon.Client, error) {
	return nil, nil
}

func TestAFormerMethodIsRefusedIfItsFactWouldBeLost(t *testing.T) {
	for _, tc := range []struct {
		value any
		want  string // in the refusal
	}{
		{revisingStore{method: reckon.GlobalRevisions}, "SystemInfo.Revisions"},
		{revisingStore{method: reckon.GlobalRevisions, field: reckon.GlobalRevisions}, "<nil>"},
		{revisingStore{method: reckon.NoRevisions}, "<nil>"},
		{servingStore{}, "SystemInfo.Serving"},
		{forgettingStore{}, "admin.Compactor"},
		{addressedStore{}, "<nil>"}, // a store without etcd's API may use that name for itself
		{closedWorkload{}, "WorkloadInfo.InFlight"},
		{slowWorkload{}, "WorkloadInfo.MinOpTimeout"},
		{frontedWorkload{}, "worker.Frontend"},
		{salvagingFault{}, "FaultInfo.Rebuilds"},
		{compactingFault{}, "FaultInfo.Compacts"},
	} {
		c := reckon.Catalogue[any]{Kind: "system"}
		c.Register(reckon.Word[any]{Name: "mine", New: func(*pflag.FlagSet) any { return tc.value }})
		a := &assembler{effective: Flags{}}
		buildOne(a, &c, "mine")
		if got := fmt.Sprint(errors.Join(a.errs...)); !strings.Contains(got, tc.want) {
			t.Errorf("%#v: got %s, want %s", tc.value, got, tc.want)
		}
	}
}
