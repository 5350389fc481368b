# Prints a line for each value of a run that two builds disagree on. The inputs are the exit status and summary.json of
# the old build, and then those of the new one.

# These keys hold sentences for people.
def prose: IN("answer", "reason", "notes", "harness", "detail");

def differences($old; $new; $path):
	if [$old, $new | type] == ["object", "object"] then
		($old | keys_unsorted[] | select(prose | not)) as $key
		| if $new | has($key) then differences($old[$key]; $new[$key]; "\($path).\($key)") else "\($path).\($key) is gone" end
	elif [$old, $new | type] == ["array", "array"] then
		if ($old | length) == ($new | length) then
			range($old | length) as $i | differences($old[$i]; $new[$i]; "\($path)[\($i)]")
		else
			"\($path) had \($old | length) entries, and has \($new | length)"
		end
	elif $old != $new then
		"\($path) was \($old | tojson), and is \($new | tojson)"
	else
		empty
	end;

[inputs] as [$oldStatus, $old, $newStatus, $new]
| (differences($oldStatus; $newStatus; "exit status"), differences($old; $new; ""))
| "\($run): \(.)"
