package kube

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

func TestOnlyTheAdminIsExempt(t *testing.T) {
	t.Parallel()
	groups := map[string][]string{}
	for line := range strings.Lines(string(tokenFile(2))) {
		fields := strings.Split(strings.TrimSpace(line), ",")
		groups[fields[1]] = fields[3:]
		if slices.Contains(fields[3:], "system:masters") != (fields[1] == adminUser) {
			t.Errorf("%s has the groups %v", fields[1], fields[3:])
		}
	}
	for _, user := range []string{"system:node:node-0", "system:node:node-1", kwokUser} {
		if !slices.Equal(groups[user], []string{"system:nodes"}) {
			t.Errorf("%s has the groups %v", user, groups[user])
		}
	}
}

func TestLoadIsAnOrdinaryUser(t *testing.T) {
	t.Parallel()
	f, m, dial := newFake(t)
	f.refuse = func(r *http.Request) int {
		if r.Header.Get("Authorization") != "Bearer "+loadUser {
			return http.StatusUnauthorized
		}
		return 0
	}
	c := Dial([]reckon.Member{m}, dial)
	defer c.Close()
	if op := c.Do(t.Context(), reckon.Op{Kind: history.Write, Key: "object-1", Value: "a"}); op.Outcome != history.OK {
		t.Error(op.Error)
	}
}
