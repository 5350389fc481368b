package plan

import (
	"encoding/json"
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
)

func FuzzSumsSurviveTheirTwoFiles(f *testing.F) {
	f.Add([]byte(`[".env", "large"]`), []byte(`{".env": "ab", "other": "cd"}`))
	f.Add([]byte(`[".env"]`), []byte(`{".env": 1`))
	f.Fuzz(func(t *testing.T, names, content []byte) {
		var want, got PrivateSums
		if json.Unmarshal(names, &want) != nil {
			return
		}
		before, _ := json.Marshal(want)
		want.Fill(content)
		after, _ := json.Marshal(want)
		if string(after) != string(before) {
			t.Errorf("with hashes, got the JSON %s, want %s", after, before)
		}
		err := json.Unmarshal(after, &got)
		got.Fill(PrivateContent(want, nil))
		assert.NoError(t, err)
		assert.True(t, maps.Equal(got, want), "got %v and %v, want %v", got, err, want)
	})
}
