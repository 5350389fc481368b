package matrix

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSecretSettingOfAComposeFile(t *testing.T) {
	for service, want := range map[string]string{
		`test: mysqladmin ping -p$$MYSQL_ROOT_PASSWORD`:                   "",
		`test: [CMD-SHELL, "redis-cli -a $${REDIS_PASSWORD} ping"]`:       "",
		`command: [sh, -c, "DB_PASSWORD=$$(cat /run/secrets/db) ./x"]`:    "",
		`environment: {DB_PASSWORD: null, TOKEN: ~, KEY: "${KEY:-}"}`:     "",
		`environment: {ETCD_AUTH_TOKEN: simple, USE_TOKEN: true}`:         "",
		`environment: {MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: "yes"}`:         "",
		`environment: [ETCD_INITIAL_CLUSTER_TOKEN=a, "KEY=${A:-${B:?}}"]`: "",

		`test: [CMD, mysqladmin, ping, -pmadeup]`:               "-pREDACTED",
		`test: [CMD, redis-cli, -a, madeup, ping]`:              "-a REDACTED",
		`test: mysql -u root -pmadeup`:                          "-pREDACTED",
		`environment: {DB_PASSWORD: "${DB_PASSWORD:-madeup}"}`:  "DB_PASSWORD=REDACTED",
		`environment: ["URL=db://me:${A:-${B-madeup}}@db"]`:     "db://me:REDACTED",
		`environment: {A: &a madeup, DB_PASSWORD: *a}`:          "DB_PASSWORD=REDACTED",
		`environment: {AUTH_TOKEN: simple1, DB_PASSWORD: made}`: "AUTH_TOKEN=REDACTED",
	} {
		name := filepath.Join(t.TempDir(), "compose.yaml")
		require.NoError(t, os.WriteFile(name, []byte("services:\n  db:\n    "+service), 0o666))
		if got := secretSetting(name); got != want {
			t.Errorf("%s: got %q, want %q", service, got, want)
		}
	}
}
