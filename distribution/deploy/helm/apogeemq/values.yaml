# Required: the image that you have built from deploy/docker/Dockerfile, with its tag.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# No two members of a group on one node. Needs three nodes; false is for trying it out.
spreadOverNodes: true
# preferred spreads the members of a group over the zones that have room. required needs three zones. Or none.
spreadOverZones: preferred
nodeSelector: {}
tolerations: []
# Overrides fields of each pod's securityContext. The user and the groups are 10001, except on OpenShift, which chooses them.
podSecurityContext: {}

# OnDelete lets you choose the order of restarts, as docs/reference/charts.md asks.
updateStrategy: RollingUpdate

# text or json
logFormat: text

# The brokers' service account, which gives them a web identity for the archive in S3.
serviceAccount:
  create: false
  # Empty: RELEASE-broker if it is created, or else the namespace's default account.
  name: ""
  # For example, eks.amazonaws.com/role-arn.
  annotations: {}

# Names of Secrets that exist in the namespace. The chart creates none, and never reads them.
secrets:
  # Its entries become variables of every server and of the apply Job, such as APOGEE_INNER_CLIENT_AUTHENTICATION_CREDENTIALS.
  env: ""
  # Its entries become files of every broker in /etc/apogeemq-secrets, for passwordKeyFile and plainAclFile.
  files: ""

tls:
  # The name of a Secret with tls.crt, tls.key and ca.crt, for every pod. Host names are not verified,
  # since brokers are reached at their pods' addresses: use an authority that signs nothing else.
  secret: ""
  # The name of a Secret with ca.crt, if the first lacks it, as one from ACME does.
  caSecret: ""
  # permissive also accepts plaintext.
  mode: enforcing
  # Whether servers connect to each other with TLS. false is for the first step from plaintext.
  connect: true

# For clients outside the pod network: a Service POD-external for each pod. It needs access control, as from secrets.env.
external:
  # LoadBalancer or NodePort; empty: none.
  type: ""
  # LoadBalancer: brokers advertise POD.DOMAIN. Point each such name to the Service of its pod.
  domain: ""
  # LoadBalancer: the networks that may connect; empty: all.
  sourceRanges: []
  # NodePort: the host that brokers advertise; empty: the address of each pod's node.
  host: ""
  # NodePort: a multiple of 100. The NameServers use ports of this hundred, and each of broker.names the next one.
  firstNodePort: 30900
  # For each of these Services.
  annotations: {}

# Three pods, each a NameServer with a controller.
namesrv:
  # Keys of docs/reference/configuration.md. Leave ports, addresses and paths to the chart.
  settings: {}
  javaOptions: ""
  resources:
    requests: {cpu: 100m, memory: 768Mi}
    limits: {memory: 768Mi}
  storage:
    size: 1Gi
    className: ""

# Three pods for each name: a master and two slaves.
broker:
  names: [broker-a]
  # Serves RocketMQ 5's SDKs on port 8081, behind a Service RELEASE-NAME-grpc for each name.
  grpc: false
  settings:
    brokerClusterName: DefaultCluster
    # No message is accepted that only one pod would have.
    minInSyncReplicas: 2
  javaOptions: ""
  # What the JVM leaves of the memory is the page cache, from which consumers read.
  resources:
    requests: {cpu: "1", memory: 6Gi}
    limits: {memory: 6Gi}
  storage:
    size: 100Gi
    className: ""
  # For the Services of grpc.
  serviceAnnotations: {}
  # namesrv, console and apply take these five too. The lists have the form that they have in a pod.
  podAnnotations: {}
  podLabels: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# The web console, behind the Service RELEASE-console. Without access control, it is read-only and hides messages.
console:
  enabled: false
  # The names that browsers use besides those of the Service, such as that of an Ingress.
  hosts: []
  readOnly: false
  serviceAnnotations: {}
  javaOptions: ""
  resources:
    requests: {cpu: 50m, memory: 640Mi}
    limits: {memory: 640Mi}

# A Job that runs mqadmin apply after each install and upgrade.
apply:
  # The text of the file with topics, groups and users: --set-file apply.file=shop.yaml
  file: ""
  # The name of a Secret whose entries become variables of the Job, for the users' passwords.
  secret: ""
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
