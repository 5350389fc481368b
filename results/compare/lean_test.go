package compare

import (
	"fmt"
	"maps"
	"reflect"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/compare/comparetest"
)

func TestLoadLeanKeepsWhatIsAskedFor(t *testing.T) {
	all := []results.Slice{{Kind: "read"}, {Label: results.ByNode, Name: "n1"}, {Label: results.ByClient, Name: "c1"}}
	dirs := []string{comparetest.Side(t, t.TempDir(), "a", 4, func(i int) comparetest.Run {
		return comparetest.Run{
			Flags: map[string]string{"rate": fmt.Sprint(i / 2), "seed": fmt.Sprint(i)}, Kernel: fmt.Sprint(i / 3),
			Gap: float64(i), Edit: func(s *results.Summary) { s.Slices = all },
		}
	})}
	whole, err := Load(dirs)
	if err != nil {
		t.Fatal(err)
	}
	lean, err := LoadLean(dirs, []results.SliceLabel{results.ByClient})
	if err != nil || len(lean.Runs) != 4 {
		t.Fatalf("got %d runs and %v, want 4", len(lean.Runs), err)
	}
	for i, got := range lean.Runs {
		want := whole.Runs[i]
		if !maps.Equal(got.Axes, want.Axes) || !maps.Equal(got.Where, want.Where) || !maps.Equal(got.Values, want.Values) {
			t.Errorf("run %d: got %+v, want %+v", i, got, want)
		}
		if want := []results.Slice{all[0], all[2]}; !reflect.DeepEqual(got.Slices(), want) {
			t.Errorf("run %d: got slices %+v, want %+v", i, got.Slices(), want)
		}
	}
	if reflect.ValueOf(lean.Runs[0].Axes).Pointer() != reflect.ValueOf(lean.Runs[1].Axes).Pointer() {
		t.Error("two repeats do not share their axes")
	}
}
