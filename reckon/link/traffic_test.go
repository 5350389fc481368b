package link

import (
	"fmt"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestPairsCountDeliveredBytes(t *testing.T) {
	before := TrafficReading{time.Second, map[Path]Counters{
		{From: "n1", To: "n2"}: {Packets: 5, Bytes: 500, Cut: 5},
	}}
	now := TrafficReading{3 * time.Second, map[Path]Counters{
		{From: "n1", To: "n2"}: {Packets: 15, Bytes: 8500, Cut: 5},
		{From: "n2", To: "n1"}: {Packets: 10, Bytes: 4000, Lost: 5},
		{From: "n1", To: "n3"}: {Packets: 10, Bytes: 9000, Cut: 12}, // a cut also drops queued packets
		{From: "n2", To: "n3"}: {Packets: 1, Bytes: 2000},
		{From: "n4", To: "n3"}: {Packets: 1, Bytes: 4000},
		{From: "c1", To: "n1"}: {Packets: 1, Bytes: 6000},
	}}
	links := Matrix{}
	for path := range now.Counters {
		links[path] = Shape{}
	}
	load := history.NewPhase("load").When(time.Second)
	line := ReadTraffic(&history.History{Events: []history.Event{load, now.Since(before, links)}})
	for want, got := range map[string]any{
		"[[0] [2]]": [][]float64{line.From, line.To},
		"[{n1–n2 [5]} {n2–n3 [1]} {n3–n4 [2]}]":  line.Pairs(TrafficBetweenNodes, 3),
		"[{n1–n2 [5]} {busiest other pair [2]}]": line.Pairs(TrafficBetweenNodes, 2),
		"[3]": line.Pairs(TrafficWithClients, 3)[0].Rates,
	} {
		if fmt.Sprint(got) != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}
