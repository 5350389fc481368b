# 17 cells of examples/matrix.yaml in 4 pods of an Indexed Job:
#
#   kubectl delete job reckon-matrix reckon-matrix-merge --ignore-not-found --cascade=foreground
#   reckon matrix examples/matrix.yaml --submit kubernetes --shards 4 | kubectl apply -f -
#   kubectl wait --for=jsonpath='{.status.conditions[-1:].type}' --timeout=2h job/reckon-matrix
#   kubectl patch job/reckon-matrix-merge -p '{"spec": {"suspend": false}}'
#
# All pods mount one volume, in which each shard has a directory; the second job joins them in /runs/whole. The status of
# a pod is that of its worst cell: 1, 3 and 4 are results, and are not tried again. A pod that was lost is, and repeats no
# finished cell.
#
# A new job resumes an unfinished matrix, if its file, tag, seed and programs are the same. Otherwise it starts a new
# one, and the old results move to /runs/earlier.
apiVersion: v1
kind: ConfigMap
metadata:
  name: reckon-matrix
data:
  matrix.yaml: |
    # Does pre-vote matter when the leader is killed, and does the link latency? It takes about six minutes:
    #
    #     reckon matrix examples/matrix.yaml --dry-run
    #     reckon matrix examples/matrix.yaml
    system: [etcd, etcd-no-pre-vote]
    topology: simple
    workload: uniform
    fault: [none, leader]
    flags:
      duration: 15s
      link-latency: [1ms, 20ms]
    repeats: 2
    blocks: true
    seed: 1

    # Without a fault no outage may last longer than a second; with one, service must recover within five seconds.
    thresholds:
      - outage <= 1s
      - acknowledged >= 99%
      - where: {fault: leader}
        limits: ["ttr <= 5s", "outage <= 5s", "acknowledged >= 70%"]

    # A server that lies, to test that the checks still detect it.
    include:
      - {system: memory-liar, fault: none, flags: {duration: 3s, link-latency: 0}, repeats: 1}
    expect:
      invalid:
        - system: memory-liar
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: reckon-matrix
spec:
  accessModes: [ReadWriteMany] # set a storageClassName that has it, where the default has not
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: reckon-matrix
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - action: Ignore # the machine was drained, or wanted for something else
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: FailIndex
        onExitCodes: {containerName: reckon, operator: In, values: [1, 2, 3, 4]}
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 120 # a run that is stopped heals what it injected, and is judged
      containers:
        - name: reckon
          image: reckon # where your cluster finds it
          args: [matrix, /matrix/matrix.yaml, --resume, /runs/shard-$(JOB_COMPLETION_INDEX), --work-dir, /work]
          env:
            - {name: JOB_COMPLETIONS, value: "4"}
            - name: JOB_UID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}
            - {name: RECKON_SUBMISSION, value: "014941d82c80ebbc-$(JOB_UID)"}
          resources: # a cell keeps two cores busy, and measures nothing where others use them
            requests: {cpu: "2", memory: 2Gi}
            limits: {cpu: "2", memory: 4Gi}
          securityContext: # docs/start/install.md says what each is for
            capabilities:
              drop: [ALL]
              add: [SYS_ADMIN, NET_ADMIN, NET_RAW, DAC_OVERRIDE, CHOWN, SYS_NICE, SYS_PTRACE]
            appArmorProfile: {type: Unconfined}
          volumeMounts:
            - {name: matrix, mountPath: /matrix}
            - {name: runs, mountPath: /runs}
            - {name: work, mountPath: /work}
      volumes:
        - name: matrix
          configMap: {name: reckon-matrix}
        - name: work # the node's disk: one behind a network would slow down the stores that are measured
          emptyDir: {}
        - name: runs
          persistentVolumeClaim: {claimName: reckon-matrix}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: reckon-matrix-merge
spec:
  suspend: true # until the shards are done
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: reckon
          image: reckon
          args: [merge, /runs/shard-0, /runs/shard-1, /runs/shard-2, /runs/shard-3, --output, /runs/whole]
          env:
            - {name: RECKON_SUBMISSION, value: "014941d82c80ebbc-"}
          volumeMounts:
            - {name: runs, mountPath: /runs}
      volumes:
        - name: runs
          persistentVolumeClaim: {claimName: reckon-matrix}
