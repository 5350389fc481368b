# Observes the etcd of a control plane that kubeadm made, from one of its nodes:
#
#   kubectl apply -f deploy/observe/job.yaml
#   kubectl -n kube-system logs -f job/reckon-observe
#
# The pod uses the node's network, and the client certificate that kubeadm makes for checks of etcd's health. Its
# report is in /var/lib/reckon on that node. --endpoints names one member; name those of all control-plane nodes to see each.
#
# To know for which zone's clients etcd was down, create it once per zone, and join the runs:
#
#   for zone in a b; do
#     sed "s/reckon-observe/reckon-observe-$zone/; s#nodeSelector: {#&topology.kubernetes.io/zone: $zone, #" deploy/observe/job.yaml
#     echo ---
#   done | kubectl apply -f -
#   scp -r NODE-IN-A:/var/lib/reckon/latest/ zone-a && scp -r NODE-IN-B:/var/lib/reckon/latest/ zone-b
#   reckon merge zone-a zone-b --output zones
apiVersion: batch/v1
kind: Job
metadata:
  name: reckon-observe
  namespace: kube-system
spec:
  backoffLimit: 0 # each exit status is a result
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 120 # a run that is stopped removes its keys, and is judged
      automountServiceAccountToken: false
      hostNetwork: true
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
      containers:
        - name: reckon
          image: reckon # where your cluster finds it
          imagePullPolicy: IfNotPresent # so that one which was loaded into the node will do
          args:
            - observe
            - --endpoints=https://127.0.0.1:2379
            - --cacert=/pki/ca.crt
            - --cert=/pki/healthcheck-client.crt
            - --key=/pki/healthcheck-client.key
            - --duration=2m
          resources:
            requests: {cpu: 200m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            runAsUser: 0 # whose key it is
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: ca, mountPath: /pki/ca.crt, readOnly: true}
            - {name: cert, mountPath: /pki/healthcheck-client.crt, readOnly: true}
            - {name: key, mountPath: /pki/healthcheck-client.key, readOnly: true}
            - {name: runs, mountPath: /runs}
            - {name: tmp, mountPath: /tmp}
      volumes: # three files, and not their directory, which has the authority's key too
        - name: ca
          hostPath: {path: /etc/kubernetes/pki/etcd/ca.crt, type: File}
        - name: cert
          hostPath: {path: /etc/kubernetes/pki/etcd/healthcheck-client.crt, type: File}
        - name: key
          hostPath: {path: /etc/kubernetes/pki/etcd/healthcheck-client.key, type: File}
        - name: runs
          hostPath: {path: /var/lib/reckon, type: DirectoryOrCreate}
        - name: tmp
          emptyDir: {}
