#!/bin/sh
# Submits a hunt in four shards, and a job that merges them into result-JOB.txt.
# Run it in a directory that all nodes share, and that holds the executable schism.
set -eu

job=$(sbatch --parsable --job-name=schism-hunt --array=1-4 --cpus-per-task=4 --time=2:00:00 <<'END'
#!/bin/sh
exec ./schism hunt all --seeds 1-10000 --keep-going --shard auto --json --workers "$SLURM_CPUS_PER_TASK" \
	> "shard-$SLURM_ARRAY_JOB_ID-$SLURM_ARRAY_TASK_ID.json"
END
)
job=${job%%;*} # the name of the cluster may follow

# A shard with a violation exits with 1, so afterok would never start the merge.
sbatch --job-name=schism-merge --dependency="afterany:$job" --output="result-$job.txt" <<END
#!/bin/sh
exec ./schism merge shard-$job-*.json
END
