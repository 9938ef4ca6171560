# docs/operations/kubernetes.md explains these values. The defaults match k8s/base.

image:
  # There is no published image: see docs/tutorial/installation.md.
  repository: muster
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: ""
imagePullSecrets: []

# The number of members. A single member cannot become a cluster later.
replicas: 3
# New members wait to be added instead of founding a cluster. Required to raise replicas.
join: false

# The heap is 75% of the memory limit, and limits the data size.
resources:
  requests:
    cpu: 500m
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
  existingSecret: ""
  key: keys

serviceAccountTokens:
  # Lets pods sign in with projected service account tokens. Members then read public keys from the API server.
  enabled: false
  audience: muster

healthChecks:
  # The CIDR ranges that health checks may probe: usually the pod network, such as [10.244.0.0/16].
  allow: []

outbound:
  # The CIDR ranges that Git sources and webhooks may connect to.
  allow: []

logs:
  json: false

tls:
  # HTTPS for clients and mutual TLS between members, from a private CA. Requires cert-manager.
  enabled: false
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

backups:
  # Scheduled backups on a ReadWriteMany volume, which is kept when the release is uninstalled.
  enabled: false
  size: 50Gi
  storageClass: ""

monitoring:
  # A ServiceMonitor, alert rules and a Grafana dashboard. Requires the Prometheus Operator.
  enabled: false
  # The labels by which your Prometheus selects monitors and rules.
  labels: {}

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may use the client ports, in addition to the pods of this namespace.
  extraClients: []

# "required" leaves a pod pending instead of scheduling two members on one node.
antiAffinity: preferred
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# Any other setting of docs/reference/configuration.md, as container environment variables, and the files that it needs.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
