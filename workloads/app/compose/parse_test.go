package compose

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/flags"
)

func TestMessagesShowTheTextBeforeInterpolation(t *testing.T) {
	for _, secret := range []string{"Hunter2", `Hunter2:a/Hunter2 "b`} {
		for _, setting := range []string{
			`healthcheck: {test: "mysql -p${PW}"}`, `healthcheck: {test: [CMD, mysql, "-p${PW}"]}`,
			`ports: ["${PW}"]`, `ports: ["x${PW}:80"]`, `ports: ["80/${PW}"]`, `volumes: ["x${PW}:/b"]`,
			`scale: "${PW}"`, `tty: "${PW}"`, `stop_grace_period: "${PW}"`, `mem_limit: "1${PW}"`,
			`network_mode: "x${PW}"`, `cap_add: ["${PW}"]`, `env_file: "${PW}"`, `depends_on: ["${PW}"]`,
			`volumes: ["/sys/x${PW}:/x"]`, `user: "${RECKON_UNSET:?or ${PW}}"`, `healthcheck: {test: x, timeout: "5${PW}"}`,
		} {
			p, _, err := load(t, withEtcd+"  web: {image: web, "+setting+"}", nil, ".env", "PW='"+secret+"'")
			var shown string
			if err != nil {
				shown = err.Error()
			} else {
				shown = p.Services[0].Healthcheck.Text
			}
			assert.NotContains(t, strings.ToLower(shown), "unter", setting)
			assert.False(t, secret == "Hunter2" && !strings.Contains(shown, "${PW}"), "%s: got %s", setting, shown)
		}
	}
}

func TestBrokenLineOfVariablesIsNotQuoted(t *testing.T) {
	for _, line := range []string{`PW="hunter2`, `P!W=hunter2`, `PW=hunter2${`} {
		_, _, err := load(t, withEtcd+"  web: {image: web}", nil, ".env", line)
		if assert.Error(t, err, line) {
			assert.NotContains(t, err.Error(), "hunter2", line)
			assert.ErrorContains(t, err, ".env", line)
		}
	}
}

// Docker Compose refuses these files too.
func TestRefusalsHaveTheirLine(t *testing.T) {
	for _, c := range []struct{ setting, variables, want string }{
		{"command: [gunicorn, --access-logfile, -, app]", "", "line 5: "},
		{`command: "app"# a comment`, "", "line 5: "},
		{"mem_limit: -1", "", "must not be negative (line 5 of "},
		{"user: a\n    mem_limit: lots", "", "(line 6 of "},
		{"nonsense: 1", "", "services.web.nonsense is not a key that Compose knows (line 5 of "},
		{"command: app", "A=1\n=== Database ===\n", ".env: line 2: "},
	} {
		text := withEtcd + "  web:\n    image: web\n    " + c.setting
		_, _, err := load(t, text, nil, ".env", c.variables)
		assert.ErrorContains(t, err, c.want, "%q", c.setting)
	}
}

func TestTheLastFileWithASettingIsNamed(t *testing.T) {
	files := []string{"a", "b", "c"}
	contents := [][]byte{
		[]byte("services: {web: {cpus: 1, user: a}}"), []byte("services:\n web:\n  cpus: x"), []byte("services: {web: {}}"),
	}
	for message, want := range map[string]string{
		"services.web.cpus": " (line 3 of b)", "services[web].user": " (line 1 of a)", "no services": "",
	} {
		if got := withLine(message, files, contents); got != message+want {
			t.Errorf("got %q, want %q", got, message+want)
		}
	}
}

func TestNamedFilesHaveTheSizeLimit(t *testing.T) {
	const web = "  web: {image: web}\n"
	for text, large := range map[string]string{
		web:                                     ".env",
		web + "include: [large]":                "large",
		web + "include: [{path: [sub/a.yaml]}]": "sub/b.yaml",
		web + "include: [sub/a.yaml]":           "sub/.env",
		web + "include: [{path: sub/a.yaml, env_file: large}]": "large",
		"  web: {image: web, env_file: large}":                 "large",
		"  web: {image: web, env_file: [{path: large}]}":       "large",
		"  web: {image: web, label_file: [large]}":             "large",
		"  web: {extends: {file: large, service: a}}":          "large",
	} {
		_, _, err := load(t, withEtcd+text, nil, "sub/a.yaml", "include: [b.yaml]", "sub/b.yaml", "services: {}",
			large, strings.Repeat("#", maxFileBytes+1))
		if assert.Error(t, err, text) {
			assert.True(t, strings.HasSuffix(err.Error(), "want a regular file of at most 1048576 bytes"),
				"%s: got %v", text, err)
		}
	}
}

func TestFilesThatTheParserReadsAreListed(t *testing.T) {
	flags.ForgetOpened()
	_, _, err := load(t, withEtcd+"  web: {image: web, env_file: web.env, secrets: [s], configs: [c]}\n"+
		"include: [sub/a.yaml]\nsecrets: {s: {file: s.txt}}\nconfigs: {c: {file: c.txt}}", nil, "s.txt", "", "c.txt", "",
		".env", "A=1", "web.env", "B=1", "sub/a.yaml", "services: {}", "unused.env", "C=1")
	var got []string
	public, secret := flags.Opened()
	for _, path := range slices.Concat(public, []string{"secret:"}, secret) {
		got = append(got, filepath.Base(path))
	}
	want := []string{"compose.yaml", "a.yaml", "secret:", ".env", "c.txt", "s.txt", "web.env"}
	assert.True(t, slices.Equal(got, want), "got %q and %v, want %q", got, err, want)
	assert.NoError(t, err)
}
