package results

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// What was not measured is null in JSON, and 0 again when that is read; what was measured is a number, also where it is 0.
func TestUnmeasuredIsNull(t *testing.T) {
	nothing := Summary{
		InFault: &Stretch{Unasked: true, Changes: 1}, AtHeal: &Stretch{Changes: 1},
		Outages: Outages{Clients: []Part{{Name: "c1", Usual: new(100.)}}, Members: []Part{{Name: "n1", Region: "ams"}}},
	}
	b, err := json.Marshal(nothing)
	require.NoError(t, err)
	for _, want := range []string{
		`"in_fault":{"longest_gap_ms":null,"lasted":false,"leader_changes":1,"unasked":true}`,
		`"at_heal":{"longest_gap_ms":0,"lasted":false,"leader_changes":1}`,
		`"unavailability":{"longest_gap_ms":null,"longest_gap_s":null,"down_ms":null,`,
		`"members":[{"longest_gap_ms":null,"longest_gap_s":null,"down_ms":null,"outages_s":null,"kept_away_ms":null,"name":"n1","region":"ams",`,
		`"clients":[{"name":"c1",`, `"longest_gap_ms":0,"longest_gap_s":[0,0],"lasted":false,"usual_gap_ms":100,`,
	} {
		if !strings.Contains(string(b), want) {
			t.Errorf("want %s in %s", want, b)
		}
	}
	var again Summary
	err = json.Unmarshal(b, &again)
	assert.NoError(t, err)
	assert.Equal(t, nothing, again)
}
