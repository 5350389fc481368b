package topologies

import "testing"

func FuzzUplinks(f *testing.F) {
	for _, entry := range []string{"50mbit", "edge:1gbit", "a:b:64kbit", ":", "edge: 5 Mbit"} {
		f.Add(entry)
	}
	regions := []string{"a:b", "core", "edge"}
	f.Fuzz(func(t *testing.T, entry string) {
		rates, err := parseUplinks([]string{entry}, regions)
		if err != nil {
			return
		}
		highest := uint64(0)
		for _, region := range regions {
			highest = max(highest, rates.rateOf(region))
		}
		if highest < minUplinkRate {
			t.Errorf("%q: got the rates %v, want one of at least 64 kbit/s", entry, rates)
		}
	})
}
