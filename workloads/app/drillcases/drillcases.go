// Package drillcases lists the programs of cmd/reckon/e2e/testdata/service and services, and the right verdict of each.
// Real drills and replayed records are both held to it.
package drillcases

import "strings"

// A Case is one drill of one program.
type Case struct {
	// Program is a shape of the command service, or "svc" and the arguments of the command services.
	Program, Scenario string
	Instances         int
	Failure           string // a regular expression for the broken rule; "" if the program must pass
	Warning           string // the same, for a rule that warns
}

// Name returns the name of the case's record.
func (c Case) Name() string {
	return strings.NewReplacer(" -bug ", "-", " ", "-").Replace(c.Program + " " + c.Scenario)
}

const lostKey, lostWatch = "c1 did not re-register /app/nodes/", "c1 stopped watching /app/cfg/"

const expiredLease = "kept using an expired lease; .* such as of /app/locks/job/"

const moreWriters = "more instances than usual writing /cron/v1/last-run/"

// All has correct programs, and programs with a bug.
var All = []Case{
	{"backoff", "long-outage", 1, "", ""},
	{"cas", "leader-lost", 1, "", ""},
	{"cron", "leader-lost", 1, "", ""},
	{"id-deep", "cut-off", 1, "", ""},
	{"id-middle", "cut-off", 1, "", ""},
	{"lazy-watch", "long-outage", 1, "", ""},
	{"migrate", "leader-lost", 1, "", ""},
	{"namespace", "cut-off", 1, "", ""},
	{"no-put", "cut-off", 1, "", ""},
	{"peers", "peer-restarted", 2, "", ""},
	{"plain", "cut-off", 1, "", ""},
	{"pool", "cut-off", 1, "", ""},
	{"re-list", "cut-off", 1, "", ""},
	{"re-put", "cut-off", 1, "", ""},
	{"shards", "cut-off", 2, "", ""},
	{"slow-start", "lease-revoked", 1, "", ""},
	{"wide-watch", "cut-off", 1, "", ""},

	// Twins that differ in one decision.
	{"checks-put", "request-dropped", 1, "", ""},
	{"ignores-put", "request-dropped", 1, `c1 did not re-register /app/nodes/.*"put /app/nodes/.*" from c1`, ""},
	{"repeats-read", "request-dropped", 1, "", ""},
	{"skips-read", "request-dropped", 1, `c1 stopped watching /app/cfg/.*"get /app/cfg/" from c1 timed out`, ""},
	{"ignores-list", "request-dropped", 1, "/app/cfg/a was there before the watch", ""},
	{"from-revision", "watch-gap", 1, "", ""},
	{"from-now", "watch-gap", 1, `c1 missed a change in /app/cfg/.*"watch /app/cfg/" from c1`, ""},
	{"peers-from-now", "watch-gap", 2, `missed a change in /app/nodes/.*"watch /app/nodes/" from c`, ""},
	{"own-lock", "reply-lost", 1, "", ""},
	{"foreign-lock", "reply-lost", 1, `c1 left behind the lock /app/lock; "put /app/lock if absent" from c1`, ""},
	{"poller", "cut-off", 1, "", ""},
	{"dead-poller", "cut-off", 1, "c1 stopped polling /app/cfg/", ""},
	{"new-session", "lease-revoked", 1, "", ""},
	{"one-session", "lease-revoked", 1, expiredLease, ""},
	{"new-session", "cut-off", 2, "", ""},
	{"one-session", "cut-off", 2, expiredLease, ""},
	{"rereads", "request-dropped", 1, "", ""},
	{"reads-once", "request-dropped", 1, `c1 missed a change in /app/cfg/a.*"get /app/cfg/a" from c1 timed out`, ""},

	{"count-only", "cut-off", 1, "missed a change in /app/cfg/", ""},
	{"crash-loop", "lease-revoked", 1, lostKey, ""},
	{"dead-with-wait", "cut-off", 1, lostWatch, ""},
	{"fewer-keys", "lease-revoked", 1, lostKey, ""},
	{"late-register", "cut-off", 1, lostKey, ""},
	{"lost-with-lock", "lease-revoked", 1, lostKey, ""},
	{"no-lease", "lease-revoked", 1, lostKey, ""},
	{"one-instance", "lease-revoked", 2, "c2 did not re-register", ""},
	{"other-range", "compacted", 1, lostWatch, ""},
	{"peers-gap", "cut-off", 2, "c1 missed a change in /app/nodes/", ""},
	{"same-range", "cut-off", 1, "c1 lost one of its watches of /app/cfg/", ""},
	{"stops-renewing", "cut-off", 1, lostKey, ""},

	// Larger services.
	{"svc controller", "request-dropped", 2, "", ""},
	{"svc queue", "cut-off", 2, "", ""},
	{"svc cron", "standby-revoked", 2, "", ""},
	{"svc -bug worker-outlives cron", "lease-revoked", 2, "", moreWriters},
	{"svc -bug worker-outlives cron", "cut-off", 2, "", moreWriters},
	{"svc -bug no-takeover-scan shard", "cold-start", 2, "stopped writing /ingest/v1/checkpoints/", ""},

	// This one retries too slowly for the usual time to recover.
	{"slow-retry", "lease-revoked", 1, "(?s)" + lostKey + ".*raise --app-recovery-timeout", ""},
}
