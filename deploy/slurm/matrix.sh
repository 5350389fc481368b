#!/bin/sh
# Has Slurm run 17 cells of examples/matrix.yaml in 4 shards, and join them in $RUNS/whole:
#
#   reckon matrix examples/matrix.yaml --submit slurm --shards 4 | sh
#
# RUNS is a directory that all machines see, as they do this one and reckon. Cells run on the disk of their machine, in
# $TMPDIR or /tmp, and their records are copied to RUNS. A cell keeps two cores busy, and measures nothing where others
# use them. The job that joins the shards fails if one is missing, or if a cell is not valid.
#
# Running this again resumes an unfinished matrix, if its file, tag, seed and programs are the same. Otherwise it starts
# a new one, and the old results move to $RUNS/earlier.
#
# The script returns once the jobs are queued. With SBATCH_WAIT=1 it waits for the last job, and fails unless that passes.
# SHARDS submits only some of the shards, such as SHARDS=2 or SHARDS=1,3-4.
set -eu
command -v sbatch >/dev/null || { echo "there is no sbatch here: run this where jobs are submitted to Slurm" >&2; exit 2; }
# quoted makes one word of its argument for the shell of a job.
quoted() { printf %s "$1" | sed "s/'/'\\\\''/g; 1s/^/'/; \$s/\$/'/"; }
runs=${RUNS:-$PWD/runs/reckon-matrix}
mkdir -p "$runs"
file=$(quoted examples/matrix.yaml)
to=$(quoted "$runs")
logs=$(printf %s "$runs" | sed 's/%/%%/g') # Slurm fills in %a
# An array has fewer tasks than MaxArraySize: more shards take several.
most=$(scontrol show config 2>/dev/null | sed -n 's/^MaxArraySize *= *//p')
most=$((${most:-1001} - 1))
[ $most -gt 0 ] || { echo "this Slurm takes no arrays of jobs (MaxArraySize)" >&2; exit 2; }
# The jobs of an earlier submission may still be using RUNS.
earlier=$(squeue --noheader --user="$(id -u)" --name=reckon-matrix-merge --format=:%i 2>/dev/null | grep '^:' | tr -d '\n')
submission=RECKON_SUBMISSION=014941d82c80ebbc-$(date +%s)-$$-slurm
[ -z "${SHARDS:-}" ] || echo "SHARDS=$SHARDS is set, so only that part of the 4 shards is submitted" >&2
wait=${SBATCH_WAIT:+--wait}
refused=${wait:+2} # sbatch refuses a job with 1, which a caller that waits would take for a failed matrix
unset SBATCH_WAIT # waiting for a failed array would end this script before the shards are joined
jobs='' first=0 from='' cluster=''
while [ $first -lt 4 ]; do
	tasks=$((4 - first))
	[ $tasks -le $most ] || tasks=$most
	shard="\$((SLURM_ARRAY_TASK_ID + $first))"
	job=$(sbatch --parsable ${cluster:+"--clusters=$cluster"} --job-name=reckon-matrix --array="${SHARDS:-1-$tasks}" \
		--ntasks=1 --cpus-per-task=2 --exclusive --requeue \
		--output="$logs/shard-$from%a.private.log" --open-mode=append ${earlier:+"--dependency=afterany$earlier"} \
		--wrap="exec env $submission reckon matrix $file --shard $shard/4 --work-dir \"\${TMPDIR:-/tmp}\" --resume $to/shard-$shard") ||
		exit "${refused:-$?}"
	# With SLURM_CLUSTERS, sbatch prints ID;CLUSTER. A job can depend only on jobs of its own cluster.
	case $job in *\;*) cluster=${job#*;} ;; esac
	jobs=$jobs:${job%;*}
	[ -z "${SHARDS:-}" ] || break
	first=$((first + tasks))
	from=$first+
done
status=0
job=$(sbatch --parsable ${cluster:+"--clusters=$cluster"} ${wait:+"$wait"} --job-name=reckon-matrix-merge \
	--dependency="afterany$jobs" --ntasks=1 --output="$logs/merge.private.log" \
	--wrap="env $submission reckon merge $to/shard-*/ --output $to/whole; status=\$?
		[ \$status -gt 1 ] || echo $submission >$to/.joined; exit \$status") || status=$?
[ -n "$job" ] || exit "${refused:-$status}"
echo "array job ${jobs#:}, then job ${job%;*}: $runs/whole/index.html"
[ -n "$wait" ] || exit $status
# sbatch also exits with 0 or 1 if the job was cancelled. The results in RUNS may then be those of an earlier night.
if [ $status -le 1 ] && ! grep -qsxF "$submission" "$runs/.joined"; then
	echo "job ${job%;*} ended before it had joined the shards" >&2
	exit 4
fi
[ $status = 0 ] || echo "job ${job%;*} failed with status $status; see $runs/merge.private.log" >&2
exit $status
