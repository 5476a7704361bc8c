# Three Quorlite nodes in Kubernetes. See ../guides/container.md.
# The nodes use plain HTTP without authentication. Only the NetworkPolicy restricts access, and only if the network plugin enforces it.
apiVersion: v1
kind: Service
metadata:
  name: quorlite-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # the nodes must find each other before any of them is ready
  selector: {app.kubernetes.io/name: quorlite}
  ports:
    - {name: client, port: 2379}
    - {name: peer, port: 2380}
---
apiVersion: v1
kind: Service
metadata:
  name: quorlite
spec:
  selector: {app.kubernetes.io/name: quorlite}
  ports:
    - {name: client, port: 2379}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorlite
spec:
  serviceName: quorlite-peers
  replicas: 3 # change it together with --quorlite-replicas
  podManagementPolicy: Parallel # one node alone has no quorum, so it would never become ready
  selector:
    matchLabels: {app.kubernetes.io/name: quorlite}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorlite}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service named etcd would add ETCD_* variables
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch # otherwise every mount would make the node's private files group-readable
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: quorlite}
      containers:
        - name: quorlite
          image: localhost/quorlite:0.7.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          command:
            - etcd
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls=http://0.0.0.0:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --advertise-client-urls=http://$(POD_NAME).quorlite-peers:2379
            - --initial-advertise-peer-urls=http://$(POD_NAME).quorlite-peers:2380
            - --quorlite-replicas=3
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            timeoutSeconds: 15
            failureThreshold: 8
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 15
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi} # gives a heap of 448 MiB
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/etcd}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorlite
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorlite}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorlite
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: quorlite}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: quorlite}
      ports: [{port: 2379}, {port: 2380}]
    - from:
        - podSelector:
            matchLabels: {quorlite-client: "true"}
      ports: [{port: 2379}, {port: 2381}]
