package accounting

import (
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/internal/machine/placement"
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

// With --node-cpus, the first process has left the CPUs of the nodes.
func TestTheCommandHasTheCPUsOfItsNodes(t *testing.T) {
	proc, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer proc.Close()
	status := []byte("Name:\treckon\nCpus_allowed:\t1\n")
	if err := errors.Join(proc.Mkdir("7", 0o777), proc.WriteFile("7/status", status, 0o666)); err != nil {
		t.Fatal(err)
	}
	defer func(former *tree) { command = former }(command)
	command = &tree{proc: proc, root: 7}
	t.Setenv(placement.Variable, "1,2")
	mayUse := CommandCPUs()
	if got := [...]bool{mayUse(0), mayUse(1), mayUse(2), mayUse(3)}; got != [...]bool{true, true, true, false} {
		t.Errorf("got %v for the first four CPUs, want the first three", got)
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
