package reckon

import "testing"

func TestANameWinsOverAnAlias(t *testing.T) {
	builtIn := Word[int]{Name: "leader", Aliases: []string{"kill"}}
	own := Word[int]{Name: "kill"}
	for _, order := range [][]Word[int]{{builtIn, own}, {own, builtIn}} {
		var c Catalogue[int]
		c.Register(order[0])
		c.Register(order[1])
		if got, err := c.Lookup("kill"); err != nil || got.Name != "kill" {
			t.Errorf("%s first: got %q, %v, want kill", order[0].Name, got.Name, err)
		}
	}
}
