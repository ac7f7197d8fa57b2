# A campaign as an Indexed Job: `kubectl apply -f kubernetes.yml`. The image has the installed
# project in /app, and all nodes can write to the claimed volume.
# Afterwards run: npx --no raft-sim merge /results
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-sim
spec:
  completions: 16
  parallelism: 16
  completionMode: Indexed
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      # Do not retry after a violation: the retry would only find it again.
      - action: FailIndex
        onExitCodes:
          operator: In
          values: [1]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: fuzz
          image: registry.example.com/my-raft:latest
          workingDir: /app
          # Kubernetes provides the index of the shard, but not the number of shards.
          # A pod sees every core of its node, so --jobs repeats the number of CPUs that it requests.
          command:
            - sh
            - -c
            - npx --no raft-sim fuzz --seeds 1..10000000 --shard auto/16 --jobs 2 --results /results
          resources:
            requests:
              cpu: '2'
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: raft-sim-results
