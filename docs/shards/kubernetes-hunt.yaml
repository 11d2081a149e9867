# A hunt in four shards, for Kubernetes 1.33 or later. The image needs sh, and schism in its PATH.
# When the Job is complete or has failed, apply kubernetes-merge.yaml. Empty the volume before another hunt.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: schism-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: schism-hunt
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 2
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: hunt
          image: registry.example.com/schism:COMMIT
          env:
            - {name: SCHISM_SHARDS, value: "4"} # must equal completions
          resources:
            limits: {cpu: "4", memory: 2Gi}
          workingDir: /results
          volumeMounts:
            - {name: results, mountPath: /results}
          command:
            - sh
            - -c
            # Two pods can have the same index, so each writes a file of its own first.
            # The exit codes 1 and 3 are results, which another attempt would not change.
            - |
              file=`mktemp -p .`
              schism hunt all --seeds 1-10000 --keep-going --shard auto --json > "$file"
              case $? in 0|1|3) mv "$file" "shard-$JOB_COMPLETION_INDEX.json" ;; *) exit 1 ;; esac
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: schism-results}
