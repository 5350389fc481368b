package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestClientCmd(t *testing.T) {
	err := validateClientCmd("client {target}")
	assert.ErrorContains(t, err, `did you mean "{targets}"?`)
	if got := FillClientCmd("c {targets} {id}", []string{"http://10.1.0.1:2379", "http://10.1.0.2:2379"}, 1); got != "c http://10.1.0.1:2379,http://10.1.0.2:2379 1" {
		t.Error(got)
	}
}
