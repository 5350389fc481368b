package plot

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestOnlyOwnFilesAreReplaced(t *testing.T) {
	s := sheetWith(t, sweepRuns("a", "b"), "--panel=p99", "--name=f")
	drawn := t.TempDir()
	_, err := s.write(drawn, false)
	require.NoError(t, err)
	for _, tc := range []struct {
		own, users    string
		isReplaceable bool
	}{
		{".pdf", "", true},
		{".png", "", true},
		{".svg .csv .caption.txt", "", true},
		{".pdf", ".csv", false},
		{".pdf .png", ".caption.txt", false},
		{".svg", ".pdf .png", true}, // as an earlier release wrote them
		{".pdf .png", ".svg", false},
		{".png", ".pdf", false},
		{".pdf", ".png", false},
		{".csv", "", false},
		{plotspec.TableSuffix, ".csv", false},
	} {
		path := filepath.Join(t.TempDir(), "f")
		for suffix := range strings.FieldsSeq(tc.own) {
			require.NoError(t, os.Link(filepath.Join(drawn, "f"+suffix), path+suffix))
		}
		for suffix := range strings.FieldsSeq(tc.users) {
			require.NoError(t, os.WriteFile(path+suffix, []byte("/Creator (reckon)\n>>"), 0o666))
		}
		if err := s.checkReplaceable(path); (err == nil) != tc.isReplaceable {
			t.Errorf("%+v: got %v", tc, err)
		}
	}
}

func TestOnlyAnOwnTableIsReplaced(t *testing.T) {
	const own, users = plotspec.TableComment + "\nold", "mine\n" + plotspec.TableComment + "\n"
	for _, tc := range []struct {
		before  string
		isCDF   bool
		want    string // a part of the file; "" if it is gone
		warning bool
	}{
		{own, false, `\toprule`, false}, {users, false, users, true},
		{own, true, "", false}, {users, true, users, false},
	} {
		dir := t.TempDir()
		path := filepath.Join(dir, "f"+plotspec.TableSuffix)
		require.NoError(t, os.WriteFile(path, []byte(tc.before), 0o666))
		spec := specOf(t, plotspec.Spec{Name: "f"}, "p99")
		if tc.isCDF {
			spec.Panels[0].Kind = plotspec.CDF
		}
		drawn, err := DrawFigures(sweepRuns("a", "b"), []plotspec.Spec{spec}, dir)
		require.NoError(t, err)
		got, err := os.ReadFile(path)
		assert.Contains(t, string(got), tc.want, "%+v", tc)
		assert.Equal(t, tc.want == "", err != nil, "%+v", tc)
		if slices.ContainsFunc(drawn.Warnings, func(w string) bool { return strings.Contains(w, path) }) != tc.warning {
			t.Errorf("%+v: got the warnings %q", tc, drawn.Warnings)
		}
	}
}
