package flags

import "testing"

func TestSpacesMatterOnlyIfTheyTellNamesApart(t *testing.T) {
	for _, names := range [][]string{{"dc 11", "dc1 1", "dc11"}, {"dc11", "dc1 1", "dc 11"}} {
		for want, name := range names {
			if got := RegionIndex(names, "DC"+name[2:]); got != want {
				t.Errorf("%q in %q: got index %d, want %d", name, names, got, want)
			}
		}
	}
}

func TestResolveFindsEverySpelling(t *testing.T) {
	regions := map[string]string{"n1": "eastus", "n2": "São Paulo", "c1": "N1"}
	for name, want := range map[string]string{
		"East US": "eastus", "sa\u0303opaulo": "São Paulo", "n1": "n1", "N 1": "N1", "East US 2": "East US 2", "": "",
	} {
		if got := ResolveRegion(regions, name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}
