package accounting

import (
	"slices"
	"testing"
)

func TestTheMaskNamesTheAllowedCPUs(t *testing.T) {
	for mask, want := range map[string][]int{"3": {0, 1}, "a4": {2, 5, 7}, "01,00000010": {4, 32}} {
		mayUse := allowedCPUs("Name:\treckon\nCpus_allowed:\t" + mask + "\nCpus_allowed_list:\t0\n")
		var got []int
		for cpu := range 100 {
			if mayUse(cpu) {
				got = append(got, cpu)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", mask, got, want)
		}
	}
	if allowedCPUs("") != nil {
		t.Error("got CPUs without a status")
	}
}

func FuzzAllowedCPUs(f *testing.F) {
	f.Add("\nCpus_allowed:\tff,0000000f\n", 33)
	f.Fuzz(func(t *testing.T, status string, cpu int) {
		if mayUse := allowedCPUs(status); mayUse != nil && mayUse(cpu) && cpu/4 >= len(status) {
			t.Errorf("CPU %d is beyond the mask", cpu)
		}
	})
}
