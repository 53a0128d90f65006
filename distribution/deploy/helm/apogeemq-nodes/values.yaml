# Required: the image that you have built from deploy/docker/Dockerfile, with its tag.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The number of nodes, from 3 to 26. Run mqadmin removeNode for the last pods before you lower it.
replicas: 3

# These three have the form of a file for mqadmin apply. A Job applies them after each install and upgrade, and deletes nothing.
topics: {}
groups: {}
# A user without passwordEnv or passwordFile gets a password in the Secret RELEASE-user-NAME, unless that exists.
users: {}

# Lines of node.conf: keys of docs/reference/configuration.md. They go into a ConfigMap, and a change restarts the pods.
# replicaSetPrefix names the replica sets of a new cluster, for example beside Apache's broker-a.
settings: {}
javaOptions: ""
# text or json
logFormat: text

# What the JVM leaves of the memory is the page cache, from which consumers read.
resources:
  requests: {cpu: "1", memory: 6Gi}
  limits: {memory: 6Gi}
# For each pod. Each of three nodes stores all messages.
storage:
  size: 100Gi
  className: ""

# No two pods on one machine. false is for trying it out.
spreadOverNodes: true
# preferred spreads the pods over the zones that have room. required needs three zones. Or none.
# From Kubernetes 1.35, the first two also tell each pod its zone, so that the copies of a message are in different zones.
spreadOverZones: preferred
# For racks, or an older Kubernetes: the machines' label that names their zone, such as topology.kubernetes.io/zone.
# An init container reads it. That adds a ClusterRole, and a service account unless you name one.
zoneFromNodeLabel: ""
nodeSelector: {}
tolerations: []

# With OnDelete, a pod restarts only when you delete it.
updateStrategy: RollingUpdate

# The DNS domain of the Kubernetes cluster. It is part of the nodes' names, so it can't change later.
clusterDomain: cluster.local
# More names under which clients or browsers reach any node, such as that of an Ingress. The certificate and the console get them.
sharedNames: []

# The name of your own Secret with admin-password, secrets.conf and password.key. Empty: the chart generates RELEASE-secrets.
existingSecret: ""

tls:
  # The name of your own Secret with tls.crt, tls.key and ca.crt. Empty: the chart generates an authority and a certificate.
  # The certificate must name each node, as *.NAMESPACE.svc.cluster.local does.
  secret: ""
  # The name of a Secret with ca.crt, if the first lacks it, as one from ACME does.
  caSecret: ""
  # permissive also accepts plaintext, for clients without TLS.
  mode: enforcing

# For clients outside the pod network: a Service POD-external for each pod.
external:
  # LoadBalancer or NodePort; empty: none.
  type: ""
  # How many replica sets get ports. The cluster has as many as it ever had nodes, and balancers limit their ports.
  replicaSets: 6
  # LoadBalancer: brokers advertise POD.DOMAIN. Point each such name to the Service of its pod.
  domain: ""
  # LoadBalancer: the networks that may connect; empty: all.
  sourceRanges: []
  # NodePort: the host that brokers advertise. Empty: the address of each pod's machine, which you must add to
  # sharedNames for clients that verify host names.
  host: ""
  # NodePort: a multiple of 100. Each pod uses ports among the next 300.
  firstNodePort: 30000
  # For each of these Services.
  annotations: {}

# For the Services RELEASE-grpc and RELEASE-console.
grpc:
  serviceAnnotations: {}
console:
  serviceAnnotations: {}

# A PodMonitor and a PrometheusRule for the Prometheus Operator, and a ConfigMap with the dashboard for Grafana's sidecar.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects them. kube-prometheus-stack wants {release: ITS_RELEASE}.
  labels: {}

# A CronJob that backs up to the claim RELEASE-backups. No upgrade or uninstall changes that claim.
backup:
  enabled: false
  schedule: "0 * * * *"
  # How many backups stay. They share their messages.
  keep: 24
  # With monitoring, an alert fires after so long without a backup. No run may take longer.
  maxAgeHours: 3
  # More options of mqadmin backup, such as [--verify].
  options: []
  # The claim holds all replica sets. Empty: as in storage.
  size: ""
  className: ""
  # The name of your own claim, in place of that one.
  existingClaim: ""
  # Empty: those of check.
  resources: {}

# Give these to one helm install with --set, as docs/operating/kubernetes.md shows.
restore:
  enabled: false
  # A time in UTC, such as 2026-01-31#14:05:00:000. Empty: the newest backup.
  until: ""
  # Restore although the messages would expire earlier than in the former cluster.
  dropUnconsumed: false

# The nodes' service account, which gives them a web identity for the archive in S3.
serviceAccount:
  create: false
  # Empty: RELEASE-node if it is created, or else the namespace's default account.
  name: ""
  # For example, eks.amazonaws.com/role-arn.
  annotations: {}

# Overrides fields of each pod's securityContext. The user and the groups are 10001, except on OpenShift, which chooses them.
podSecurityContext: {}

# For the nodes; apply, check and backup take these five too. The lists have the form that they have in a pod.
podAnnotations: {}
podLabels: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# The Job that applies topics, groups and users.
apply:
  # The text of one more file: --set-file apply.file=shop.yaml
  file: ""
  # The name of a Secret whose entries become variables of the Job, for passwordEnv.
  secret: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}

# The Job that refuses an upgrade or a rollback if its values are wrong, or if it could interrupt the cluster.
check:
  # false is for tools that have no --no-hooks.
  enabled: true
  # How long it waits for the cluster to become whole.
  waitSeconds: 90
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
