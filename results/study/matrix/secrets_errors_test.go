package matrix

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestErrorsOfAFileHaveNoSecrets(t *testing.T) {
	const head = "system: etcd\ntopology: simple\nworkload: app\nfault: [none, leader]\n"
	const apps = `flags: {app: [DB_PASSWORD=Q7Q sleep 1, 'sleep 2 --token "made up"']}` + "\n"
	for _, rest := range []string{
		apps + "exclude: [{fault: none, app: sleep 2}]",
		apps + "exclude: [{app: DB_PASSWORD=Q7Q7 sleep 1}]",
		apps + "thresholds: [{where: {app: sleep}, limits: [outage < 1s]}]",
		"flags: {app: [DB_PASSWORD=Q7Q sleep 1, DB_PASSWORD=Q7Q sleep 1]}",
	} {
		_, err := Parse("m.yaml", []byte(head+rest))
		if err == nil {
			t.Fatalf("%s: got no error", rest)
		}
		got := err.Error()
		assert.NotContains(t, got, "Q7Q", "%s: want the commands masked", rest)
		assert.NotContains(t, got, "made up", "%s: want the commands masked", rest)
		assert.Contains(t, got, "=REDACTED", "%s: want the commands masked", rest)
	}
}

func TestUploadsExcludeNoCellAsPrivate(t *testing.T) {
	name := directoryName("etcd simple app none compose=compose.private.yaml")
	if isPrivate, _ := filepath.Match("*.private*", name); isPrivate {
		t.Errorf("got the name %s, which matches *.private*", name)
	}
}
