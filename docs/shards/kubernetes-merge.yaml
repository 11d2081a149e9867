# Adds up the shards of kubernetes-hunt.yaml. Read the result with: kubectl logs job/schism-merge
apiVersion: batch/v1
kind: Job
metadata:
  name: schism-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: registry.example.com/schism:COMMIT
          workingDir: /results
          volumeMounts:
            - {name: results, mountPath: /results}
          command:
            - sh
            - -c
            - |
              schism merge shard-*.json
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: schism-results}
