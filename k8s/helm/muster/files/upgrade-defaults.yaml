# The defaults that muster.completeValues adds to the values of a chart without a valuesVersion. Later values do not belong here.
image:
  repository: muster
  tag: ""
  digest: ""
  pullPolicy: ""
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
replicas: 3
join: false
removedMembers: []
maintenance: false
scaleGuard:
  enabled: false
persistence:
  size: 10Gi
  storageClass: ""
firstToken:
  existingSecret: ""
  key: token
masterKey:
  existingSecret: ""
  key: keys
serviceAccountTokens:
  enabled: false
  audience: muster
serviceAccount:
  create: true
  name: ""
  annotations: {}
  automount: false
bridge:
  namespaces: []
healthChecks:
  allow: []
outbound:
  allow: []
logs:
  json: false
tls:
  enabled: false
  clusterDomain: cluster.local
  extraDnsNames: []
zookeeper:
  enabled: false
  tls: false
dns:
  enabled: false
backups:
  enabled: false
  size: 50Gi
  storageClass: ""
monitoring:
  enabled: false
  labels: {}
  scrapers: []
service:
  type: ClusterIP
  port: 8080
  annotations: {}
  labels: {}
ingress:
  enabled: false
  className: ""
  annotations: {}
  hosts: []
  tls: []
httpRoute:
  enabled: false
  annotations: {}
  parentRefs: []
  hostnames: []
  rules: []
networkPolicy:
  enabled: true
  extraClients: []
antiAffinity: preferred
affinity: {}
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
podDisruptionBudget:
  enabled: true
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
startupProbe: {periodSeconds: 2, failureThreshold: 300}
readinessProbe: {periodSeconds: 5, timeoutSeconds: 3, failureThreshold: 2}
livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
extraContainers: []
valuesVersion: 2
