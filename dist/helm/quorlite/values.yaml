# See docs/guides/helm.md.

# The number of members, 1 to 7. Change it with helm upgrade, not with kubectl scale.
replicas: 3

# Choose these at installation.
fullnameOverride: "" # the name of the StatefulSet and the client Service; the release's name by default
nameOverride: "" # the label app.kubernetes.io/name

image:
  repository: localhost/quorlite
  tag: "" # the chart's appVersion by default
  pullPolicy: IfNotPresent
  pullSecrets: []

storage:
  size: 20Gi
  className: "" # the cluster's default

# The memory limit determines the heap: 1Gi gives 448 MiB.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 1Gi}

tls:
  # A Secret with tls.crt, tls.key and ca.crt. Peers and clients then need a certificate of that CA. Choose this at installation.
  secretName: ""

# preferred or required: whether two members may share a value of the topology key if there is no other place.
antiAffinity: preferred
topologyKey: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

service:
  annotations: {}

serviceAccount:
  create: false
  name: "" # with create, the StatefulSet's name by default
  annotations: {} # such as eks.amazonaws.com/role-arn, for S3 without a Secret

# Leaves the user and group IDs to the platform, as OpenShift's restricted policy requires. Otherwise they are 65532.
openShift: false
# Fields that replace the chart's own, for the pod and for the container.
podSecurityContext: {}
securityContext: {}

disruptionBudget:
  enabled: true

# Admits only the members to the peer port. The client port also admits the namespace's pods with the label quorlite-client: "true".
networkPolicy:
  enabled: true
  clients: [] # further sources for the client port, as in a NetworkPolicy's from; {namespaceSelector: {}} admits every pod

# Needs the Prometheus operator.
serviceMonitor:
  enabled: false
  labels: {}

backup:
  target: "" # s3://BUCKET/PREFIX turns the continuous backup on
  endpoint: "" # the URL of an S3-compatible server; Amazon S3 by default
  region: ""
  retention: 7d
  bootstrap: "" # if all volumes are empty: restore (the default), empty, a timeline's number, or a value from the first pod's log; applies once
  credentialsSecret: "" # a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  passphraseSecret: "" # a Secret whose key passphrase encrypts the backup

clusterDomain: cluster.local
extraArgs: [] # flags of the etcd command
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
