package plan

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// The code in this file refuses a user's system, workload or fault that states a fact in a method of an earlier
// release. It still compiles, but its runs would lose checks or be judged by wrong ones.

// A formerMethod is an optional method whose fact is now a field of Info.
type formerMethod struct {
	name, field string
	isLost      bool // the method states a fact, and the field lacks it
}

// checkFormerMethods returns an error if reckon would ignore what a method of v says.
func checkFormerMethods(v any) error {
	var methods []formerMethod
	switch v := v.(type) {
	case reckon.System:
		_, isCompactor := v.(admin.Compactor)
		if loses(v, interface{ Forgets() bool }.Forgets, isCompactor) {
			return errors.New("its method Forgets is no longer called; implement all methods of admin.Compactor")
		}
		methods = formerSystemMethods(v)
	case reckon.Workload:
		if _, isFrontend := v.(worker.Frontend); has[frontDialer](v) && !isFrontend {
			return errors.New("its method DialFront is no longer called; implement all methods of worker.Frontend")
		}
		methods = formerWorkloadMethods(v)
	case reckon.Fault:
		methods = formerFaultMethods(v)
	}
	if i := slices.IndexFunc(methods, func(m formerMethod) bool { return m.isLost }); i >= 0 {
		return fmt.Errorf("its method %s is no longer called; return reckon.%s from a method Info",
			methods[i].name, methods[i].field)
	}
	return nil
}

type frontDialer interface {
	DialFront(context.Context, []reckon.Member, reckon.Dial) (reckon.Client, error)
}

// formerSystemMethods leaves out Endpoints. Any store may have such a helper, and whatever needs etcd's API refuses a
// store without the field.
func formerSystemMethods(s reckon.System) []formerMethod {
	type authenticator interface{ Login() (string, string) }
	user := func(a authenticator) string {
		name, _ := a.Login()
		return name
	}
	info := reckon.SystemInfoOf(s)
	return []formerMethod{
		{"Revisions", "SystemInfo.Revisions",
			loses(s, interface{ Revisions() reckon.Revisions }.Revisions, info.Revisions)},
		{"Serving", "SystemInfo.Serving", loses(s, interface{ Serving() reckon.Serving }.Serving, info.Serving)},
		{"SlowestElection", "SystemInfo.MaxElectionTimeout",
			loses(s, interface{ SlowestElection() time.Duration }.SlowestElection, info.MaxElectionTimeout)},
		{"LargestRequest", "SystemInfo.MaxRequestBytes",
			loses(s, interface{ LargestRequest() int }.LargestRequest, info.MaxRequestBytes)},
		{"Customized", "SystemInfo.Customized", loses(s, interface{ Customized() bool }.Customized, info.Customized)},
		{"Login", "SystemInfo.User", loses(s, user, info.User)},
		{"UsesRaft", "SystemInfo.UsesRaft", has[interface{ UsesRaft() }](s) && !info.UsesRaft},
	}
}

func formerWorkloadMethods(w reckon.Workload) []formerMethod {
	type lasting interface {
		Lasts(reckon.Setting) time.Duration
	}
	info := reckon.WorkloadInfoOf(w)
	return []formerMethod{
		{"InFlight", "WorkloadInfo.InFlight", loses(w, interface{ InFlight() int }.InFlight, info.InFlight)},
		{"Needs", "WorkloadInfo.Needs", loses(w, interface{ Needs() []reckon.Feature }.Needs, info.Needs)},
		{"Lasts", "WorkloadInfo.MinOpTimeout", has[lasting](w) && info.MinOpTimeout == nil},
	}
}

func formerFaultMethods(f reckon.Fault) []formerMethod {
	type upgrader interface{ To() (string, bool) }
	upgrades := func(u upgrader) bool {
		_, ok := u.To()
		return ok
	}
	info := reckon.FaultInfoOf(f)
	return []formerMethod{
		{"Salvages", "FaultInfo.Rebuilds", loses(f, interface{ Salvages() bool }.Salvages, info.Rebuilds)},
		{"Compacts", "FaultInfo.Compacts", loses(f, interface{ Compacts() bool }.Compacts, info.Compacts)},
		{"Isolates", "FaultInfo.Isolates", loses(f, interface{ Isolates() bool }.Isolates, info.Isolates)},
		{"Only", "FaultInfo.Only", loses(f, interface{ Only() reckon.ClusterKind }.Only, info.Only)},
		{"Candidates", "FaultInfo.Candidates",
			loses(f, interface{ Candidates() []string }.Candidates, info.Candidates)},
		{"To", "FaultInfo.Upgrade", loses(f, upgrades, info.Upgrade != nil)},
	}
}

// loses reports whether v has the method, and that returns a fact while today's value is zero. So an Info method may
// call the former one.
func loses[I, T any](v any, method func(I) T, today T) bool {
	former, ok := v.(I)
	return ok && reflect.ValueOf(today).IsZero() && !reflect.ValueOf(method(former)).IsZero()
}

func has[I any](v any) bool {
	_, ok := v.(I)
	return ok
}
