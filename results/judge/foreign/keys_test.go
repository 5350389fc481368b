package foreign

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestValidVerdictCountsAllKeys(t *testing.T) {
	h := History{
		{Do: "write", Key: "a", Value: "1", Call: 1, End: 2},
		{Do: "write", Key: "b", Value: "2", Call: 3, End: 4},
		{Do: "read", Key: "b", Value: "2", Call: 5, End: 6},
	}
	const want = "all 2 keys pass, with 3 operations in total"
	v, err := h.Judge(Promise{Model: "register"}, time.Minute)
	assert.NoError(t, err)
	assert.Equal(t, want, v.Detail)
}
