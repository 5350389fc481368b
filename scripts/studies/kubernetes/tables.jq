# The tables of the study: a row for each kind of run, with the range of its runs. The counts are the matrix's measures.
# The rest has no measure, or none for an outage that outlasts the load, and comes from the runs' summaries.
def seconds: if . < 9.95 then (. * 10 | round) / 10 else round end;
def spread(unit): if min == max then "\(min)" else "\(min)–\(max)" end + unit;
# A time that had not ended with the load is a lower bound.
def times: if any(.open) then "≥ " else "" end + (map(.ms / 1000 | seconds) | spread(" s"));
def gap: {ms: .longest_gap_ms, open: .lasted};
def row: "| " + (map(tostring) | join(" | ")) + " |";
# When it first happened, since the fault began, in the runs in which it did.
def first_of(times): length as $runs | map(.fault_from_s as $from | [times - $from] | min // empty | seconds)
	| if length == 0 then "never" else spread("") + if length < $runs then " (\(length) of \($runs))" else "" end end;
def measure($name): map(.cell.measures[$name]) | spread("");
def kind: .cell.flags as $f | def flag($name): [$f[$name]] | flatten[0];
	[
		if flag("fault-target") == "majority" then "two members paused" else "`\(.words[3])`" end,
		(flag("fault-for") | sub("s$"; " s")),
		(select(flag("apiserver-etcd") == "all") | "`all`"),
		(select(flag("apiserver-liveness") == "/livez?exclude=etcd") | "`exclude=etcd`")
	] | join(", ");

"| fault | runs | API down | worst API server | writes accepted | restarts | NotReady | evicted | new pod |",
"| --- | --- | --- | --- | --- | --- | --- | --- | --- |",
(group_by(kind)[] | [
	(.[0] | kind), length,
	(map(.outages.writes | gap) | times),
	(map(.outages.members | map(.writes | gap) | max_by(.ms)) | times),
	(map(.kubernetes.accepted_ratio * 100 | round) | spread(" %")),
	measure("kubernetes restarts"),
	measure("notready nodes"),
	measure("evictions"),
	(map(.kubernetes | [{ms: .rollouts_ms.all.max}, {ms: .unfinished_rollout_ms, open: true}] | max_by(.ms)) | times)
] | row),
"",
"| seconds until | scheduler or controllers restart | an API server restarts | a node is NotReady | a pod is evicted |",
"| --- | --- | --- | --- | --- |",
(group_by(kind)[] | select(any(.kubernetes | .restarts + .not_ready != [])) | [
	(.[0] | kind),
	first_of(.kubernetes.restarts[] | select(.component != "kube-apiserver").at_s),
	first_of(.kubernetes.restarts[] | select(.component == "kube-apiserver").at_s),
	first_of(.kubernetes.not_ready[].at_s),
	first_of(.evicted_s[])
] | row)
