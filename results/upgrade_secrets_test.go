package results

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOldPlansWithholdTheHashesOfSecrets(t *testing.T) {
	const (
		inputs    = `"origin": {"inputs": {"secret.txt": "5ec2e7", "client": "c11e27"}}`
		imported  = `"import": {"flag": "etcd-config"}, `
		withFiles = `"origin": {"files": {"etcd-config": {"name": %q, "sha256": "5ec2e7"}},
			"inputs": {%[1]q: "5ec2e7"}%s}`
	)
	d := newDir(t.TempDir())
	for _, tc := range []struct {
		plan, withheld string // withheld is the file whose hash is private
		public         string // a hash that stays
	}{
		{`"flags": {"client-cmd": ["./client secret.txt"]}, ` + inputs, "secret.txt", "c11e27"},
		{`"words": {"workload": "uniform,app"}, "flags": {"app": ["./client"]}, ` + inputs, "secret.txt", "c11e27"},
		{`"words": {"system": "program"}, "prepared": {"sha256": "c11e27"}, ` + inputs, "secret.txt", "c11e27"},
		{imported + inputs, "secret.txt", ""},
		{inputs, "", "5ec2e7"},
		{`"words": {"system": "program"}, "origin": {"inputs": {"a": "c11e27"}, "withheld": []}`, "", "c11e27"},
		{imported + fmt.Sprintf(withFiles, "etcd.env", ""), "etcd.env", ""},
		{imported + fmt.Sprintf(withFiles, "values.yaml", ""), "values.yaml", ""},
		{imported + fmt.Sprintf(withFiles, "values.json", `, "withheld": [".env"]`), "values.json", ""},
	} {
		require.NoError(t, d.WriteFile(PlanName, []byte("{"+tc.plan+"}")))
		f, err := d.ReadPlan()
		require.NoError(t, err)
		published, _ := json.Marshal(f.Origin)
		if !strings.Contains(string(published), tc.public) {
			t.Errorf("%s: got %s, want the hash %s in it", tc.plan, published, tc.public)
		}
		isPrivate := f.Origin.Withheld[tc.withheld] == "5ec2e7" && !strings.Contains(string(published), "5ec2e7")
		if want := tc.withheld != ""; isPrivate != want {
			t.Errorf("%s: got %s and the private hashes %v, want one of %q", tc.plan, published, f.Origin.Withheld,
				tc.withheld)
		}
	}
}
