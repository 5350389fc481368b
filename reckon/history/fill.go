package history

import "slices"

// A Sighting is what a client last saw of a key. Modified is 0 where there was no such key.
type Sighting struct {
	Modified int64
	Value    string
}

// Fill returns the transaction with its placeholders filled in. A comparison with LastSeen gets what the client last
// saw of the key, and a range at LastSeen gets the revision past. then holds the actions to send: in it, an Append
// becomes a Put of the whole list, based on the compared revision.
func (t *Txn) Fill(seen func(key string) Sighting, past int64) (filled *Txn, then []Action) {
	filled = t.Request()
	filled.If = nil
	compared := map[string]Sighting{}
	for _, c := range t.If {
		if c.Number == LastSeen {
			compared[c.Key] = seen(c.Key)
			c.Number = compared[c.Key].Modified
		}
		filled.If = append(filled.If, c)
	}
	if t.IsRange() && t.Then[0].At == LastSeen {
		a := t.Then[0]
		a.At = past
		filled.Then = []Action{a}
	}
	then = slices.Clone(filled.Then)
	for i := range then {
		if a := &then[i]; a.Do == Append {
			a.Do = Put
			a.Value = Appended(compared[a.Key].Value, a.Value)
		}
	}
	return filled, then
}
