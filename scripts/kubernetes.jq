# The tables of scripts/kubernetes, from the summaries of runs, each with its plan and its times of evictions:
# a row for each kind of run, with the least and the most of its runs.
def seconds: if . < 9.95 then (. * 10 | round) / 10 else round end;
def spread(unit): if min == max then "\(min)" else "\(min)–\(max)" end + unit;
# A time that had not ended with the load is a lower bound.
def times: if any(.open) then "≥ " else "" end + (map(.ms / 1000 | seconds) | spread(" s"));
def gap: {ms: .longest_gap_ms, open: .lasted};
def row: "| " + (map(tostring) | join(" | ")) + " |";
# When it first happened, since the fault began, in the runs in which it did.
def first_of(times): length as $runs | map(.fault_from_s as $from | [times - $from] | min // empty | seconds)
	| if length == 0 then "never" else spread("") + if length < $runs then " (\(length) of \($runs))" else "" end end;
def kind: .plan.flags as $f | def flag($name): [$f[$name]] | flatten[0];
	[
		if flag("fault-target") == "majority" then "two members paused" else "`\(.words[3])`" end + ", \(.plan.strikes | .[-1].to_s - .[0].from_s | round) s",
		(select(flag("fault-scope") == "host") | "whole host"),
		(select(flag("apiserver-etcd") == "all") | "`all`"),
		(select(flag("failure-timeout") != "1s") | "timeout \(flag("failure-timeout"))"),
		(select(flag("apiserver-liveness") != "/livez") | "`exclude=etcd`")
	] | join(", ");

"| fault | runs | API down | worst API server | changes accepted | restarts | NotReady | evicted | new pod |",
"| --- | --- | --- | --- | --- | --- | --- | --- | --- |",
(group_by(kind)[] | [
	(.[0] | kind), length,
	(map(.outages.writes | gap) | times),
	(map(.outages.members | map(.writes | gap) | max_by(.ms)) | times),
	(map(.kubernetes.accepted_ratio * 100 | round) | spread(" %")),
	(map(.kubernetes.restarts | length) | spread("")),
	(map(.kubernetes.not_ready | map(.node) | unique | length) | spread("")),
	(map(.kubernetes.evicted | length) | spread("")),
	(map(.kubernetes | [{ms: .rollouts_ms.all.max}, {ms: .unfinished_rollout_ms, open: true}] | max_by(.ms)) | times)
] | row),
"",
"| seconds until | scheduler or controllers restart | an API server restarts | a node is NotReady | a pod is evicted |",
"| --- | --- | --- | --- | --- |",
(group_by(kind)[] | select(any(.kubernetes | .restarts + .not_ready != []) and (.[0] | kind | test("timeout") | not)) | [
	(.[0] | kind),
	first_of(.kubernetes.restarts[] | select(.component != "kube-apiserver").at_s),
	first_of(.kubernetes.restarts[] | select(.component == "kube-apiserver").at_s),
	first_of(.kubernetes.not_ready[].at_s),
	first_of(.evicted_s[])
] | row)
