# docs/operations/kubernetes.md explains these values. A new installation matches k8s/base.

image:
  # A published chart names its release's image. To build your own, see docs/tutorial/installation.md.
  repository: muster
  # Defaults to the chart's appVersion.
  tag: ""
  # Pins the image, as in sha256:... The tag is then only informative.
  digest: ""
  pullPolicy: ""
imagePullSecrets: []

# Replace "muster" in names and labels, or the whole prefix of names. Neither can change after the installation.
nameOverride: ""
fullnameOverride: ""
# Labels for all objects and pods.
commonLabels: {}

# The number of members. A single member cannot become a cluster later. replicaCount is an alias.
replicas: 3
# New members wait to be added instead of founding a cluster. Required to raise replicas.
join: false
# Lowering replicas is refused unless the last pods have logged that they were removed from the cluster.
# List here those that cannot, because they are down or were never added. With scaleGuard and a tool that only
# renders the chart, such as Argo CD, list all of them.
removedMembers: []
# Pods sleep instead of running the server, so that you can restore a backup to their volumes.
maintenance: false

scaleGuard:
  # The API server refuses "kubectl scale" below the number of members, except to 0.
  # Requires Kubernetes 1.30, and permission to create a cluster-wide ValidatingAdmissionPolicy.
  enabled: false

# With OnDelete, only the pods that you delete get new values. Use it to repair a member without restarting the others.
updateStrategy: RollingUpdate

# "helm upgrade" refuses a rolling update while a member is down. With this guard, the API server refuses it too.
# It has the requirements of scaleGuard. It is on with scaleGuard, and with a tool that only renders the chart.
updateGuard: {}
  # enabled: true

# The pause between two members of a rolling restart, in which clients reconnect. A pod is not ready for this long
# after its start, because Kubernetes up to 1.33 would ignore the StatefulSet's field of this name.
minReadySeconds: 30

# A fleet reconnects as fast as the CPU allows: request one core per 1,000 processes of a member.
# The heap is 75% of the memory limit, and limits the data size.
resources:
  requests:
    cpu: "1"
    memory: 4Gi
  limits:
    memory: 4Gi

# Each member's volume. Kubernetes does not allow changing these after the installation.
persistence:
  size: 10Gi
  storageClass: ""

firstToken:
  # A Secret with the first administrator token. If empty, a member generates the token on its volume.
  existingSecret: ""
  key: token

masterKey:
  # A Secret with the keys that encrypt secret items. If empty, NAME-master-key is used if it exists.
  # "helm install" creates that one. An upgrade never creates or changes it, and uninstalling keeps it.
  existingSecret: ""
  key: keys

serviceAccountTokens:
  # Lets pods sign in with projected service account tokens. Members then read public keys from the API server.
  enabled: false
  audience: muster

serviceAccount:
  create: true
  # Defaults to the prefix of names, or to "default" if create is false.
  name: ""
  annotations: {}
  # The token is also mounted for serviceAccountTokens and bridge.
  automount: false

bridge:
  # The namespaces that bridges of type kubernetes may watch, and whether they may fill ConfigMaps and Secrets there:
  # [{name: shop, configMaps: true, secrets: false}]
  namespaces: []

healthChecks:
  # The CIDR ranges that health checks may probe: usually the pod network, such as [10.244.0.0/16].
  allow: []

outbound:
  # The CIDR ranges that Git sources and webhooks may connect to.
  allow: []

logs:
  json: false

# HTTPS for clients and mutual TLS between members. A new installation has both, and an upgrade keeps the installed mode.
# A tool that only renders the chart, such as Argo CD, cannot see that mode, so it needs "enabled" or "certificates".
tls:
  # enabled: false
  # What fills the Secrets NAME-tls and NAME-members-tls:
  #   chart         Helm, from a CA of its own, for ten years. The default of a new installation.
  #   cert-manager  The default if you set enabled=true.
  #   existing      You, with the files of "muster setup".
  certificates: ""
  clusterDomain: cluster.local
  # More names for the HTTPS certificate.
  extraDnsNames: []

zookeeper:
  # Port 2181, without TLS.
  enabled: false
  # Port 2281. Requires tls.enabled.
  tls: false

dns:
  # Port 8600 of the Service NAME-dns, without authentication.
  enabled: false

# Scheduled backups, on volumes that are kept when the release is uninstalled. As with tls, a new installation has them,
# an upgrade keeps the installed mode, and a tool that only renders the chart needs "enabled" or "volume".
backups:
  # enabled: false
  #   perMember  A second volume for each member, which an upgrade cannot add. The default of a new installation.
  #   shared     One ReadWriteMany volume. The default if you set enabled=true.
  volume: ""
  # The defaults are 20Gi of persistence.storageClass for each member, or 50Gi of the default class if it is shared.
  # size: 20Gi
  storageClass: ""

monitoring:
  # A ServiceMonitor, alert rules and a Grafana dashboard. Requires the Prometheus Operator.
  enabled: false
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}
  # The NetworkPolicy peers that may scrape. By default, these are the operator's Prometheus pods in all namespaces.
  scrapers: []

# The main Service. Also takes nodePort, clusterIP, externalTrafficPolicy and loadBalancer{Class,IP,SourceRanges}.
service:
  type: ClusterIP
  # Nacos clients use this port plus 1000.
  port: 8080
  annotations: {}
  labels: {}

ingress:
  enabled: false
  className: ""
  annotations: {}
  # [{host: muster.example, paths: [{path: /, pathType: Prefix}]}]. The paths are optional.
  hosts: []
  tls: []

# A route of the Gateway API.
httpRoute:
  enabled: false
  annotations: {}
  parentRefs: []
  hostnames: []
  # The chart adds the backend to each rule. The default rule matches all requests.
  rules: []

networkPolicy:
  # With ingress, httpRoute or a Service that is not a ClusterIP, the policy admits any peer to the exposed ports.
  enabled: true
  # NetworkPolicy peers that may use the client ports, in addition to the pods of this namespace.
  extraClients: []

# "required" leaves a pod pending instead of scheduling two members on one node.
antiAffinity: preferred
# A podAntiAffinity here replaces that of antiAffinity.
affinity: {}
# Replaces the default, which prefers different zones. A constraint without a labelSelector selects the members.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# Takes maxUnavailable or minAvailable, and unhealthyPodEvictionPolicy. The default is maxUnavailable: 1.
# A single member has no budget.
podDisruptionBudget:
  enabled: true

# Any user id works. On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
# In the values.yaml of a parent chart, where Helm ignores null, set them to "".
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Keeps the readiness probe apart from the clients. 0 uses their port.
readinessPort: 8079
# A probe without a handler, such as httpGet, uses the server's health check.
startupProbe: {periodSeconds: 2, failureThreshold: 300}
readinessProbe: {periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 2}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}

# Any other setting of docs/reference/configuration.md, as container environment variables, and the files that it needs.
# extraEnv replaces a variable that the chart sets, and extraEnvFrom does not. volumes and volumeMounts are aliases.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

# A container without a securityContext gets the server's.
initContainers: []
extraContainers: []

# Do not set this. It is missing after "helm upgrade --reuse-values" from a chart that had fewer values.
valuesVersion: 2
