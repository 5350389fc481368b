package matrix

import (
	"path/filepath"
	"strings"
	"testing"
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
		if strings.Contains(got, "Q7Q") || strings.Contains(got, "made up") || !strings.Contains(got, "=REDACTED") {
			t.Errorf("%s: got %s, want the commands masked", rest, got)
		}
	}
}

func TestUploadsExcludeNoCellAsPrivate(t *testing.T) {
	name := directoryName("etcd simple app none compose=compose.private.yaml")
	if isPrivate, _ := filepath.Match("*.private*", name); isPrivate {
		t.Errorf("got the name %s, which matches *.private*", name)
	}
}
