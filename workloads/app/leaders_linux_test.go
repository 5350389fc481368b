package app

import (
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func TestGroups(t *testing.T) {
	backup := &Service{Name: "backup", Group: "db"}
	main := &Service{Name: "main", Group: "db"}
	web := &Service{Name: "web"}
	leads := &prober{last: apprecord.Probe{OK: true}}
	follows := &prober{}
	a := &Application{instances: []*instance{
		{host: "c1", service: backup, leader: follows},
		{host: "c2", service: &Service{Name: "cache"}},
		{host: "c3", service: main, leader: follows, launched: true, launchedAt: time.Second},
		{host: "c4", service: main, leader: leads, launched: true, launchedAt: 2 * time.Second},
		{host: "c5", service: web, leader: follows},
	}}
	var got []string
	for _, g := range a.electingGroups() {
		got = append(got, g.name)
		for _, in := range g.instances {
			got = append(got, in.host)
		}
		if g.hasLeader() {
			got = append(got, "(led)")
		}
	}
	if want := "db c3 c4 c1 (led) web c5"; strings.Join(got, " ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
