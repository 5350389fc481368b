package etcd

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/admin"
)

var _ admin.StartupLogReader = (*etcd)(nil)

// Ignored returns a warning if the log line says that etcd ignores part of its configuration, and "" otherwise. last
// reports that the member now serves, so no such lines follow.
func (*etcd) Ignored(line []byte) (what string, last bool) {
	var l struct{ Level, Msg, Caller string }
	if json.Unmarshal(line, &l) != nil {
		return "", false
	}
	if strings.HasPrefix(l.Msg, "ready to serve client requests") {
		return "", true
	}
	fromStartup := strings.HasPrefix(l.Caller, "embed/") || strings.HasPrefix(l.Caller, "etcdmain/")
	if fromStartup && l.Level == "warn" && strings.Contains(l.Msg, "ignor") {
		return fmt.Sprintf("etcd ignored a part of its configuration: %s", l.Msg), false
	}
	return "", false
}
