package input

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACommentOnBytesContradictsOnlyBareRates(t *testing.T) {
	for _, tc := range []struct {
		comment, name, assumed string
		isRefused              bool
	}{
		{"# rates in MB/s", "rate", "bit", true},
		{"# rates in MB/s", "rtt", "ms", false},
		{"# measured on Monday", "rate", "bit", false},
	} {
		table, err := Read([]byte(tc.comment + "\ntime," + tc.name + "\n0,5000\n"))
		require.NoError(t, err)
		err = table.CheckUnit(table.Rows[0], tc.name, tc.name, tc.assumed)
		if got := err != nil; got != tc.isRefused {
			t.Errorf("%s below %q: got %v, want a refusal: %t", tc.name, tc.comment, err, tc.isRefused)
		}
	}
}
