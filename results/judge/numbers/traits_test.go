package numbers

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{Name: "stampede", Traits: reckon.RaisesLoad | reckon.Instant})
}

func TestUsersFaultKeepsItsTraitsForAReaderThatLacksIt(t *testing.T) {
	k := readingOf(Info{}, nil, eventAt(5, history.NewInjected(history.Injection{Fault: "stampede"}))).injections[0]
	expect(t, "traits", k.Traits, []string{"instant", "raises-load"})
	k.Fault = "unregistered"
	expect(t, "is a spike", k.IsSpike(), true)
	expect(t, "is silent", k.Has(reckon.Silent), false)
}
