# The values that other charts have too, without user ids as on OpenShift.
nameOverride: registry
fullnameOverride: config
replicaCount: 5
podLabels: {team: platform}
podSecurityContext: {runAsUser: null, runAsGroup: "", fsGroup: null}
serviceAccount: {name: identity, annotations: {role: reader}}
service: {type: LoadBalancer, labels: {exposed: "yes"}, port: 80, nodePort: 30080, annotations: {internal: "true"}, loadBalancerSourceRanges: [10.0.0.0/8]}
ingress: {enabled: true, className: nginx, hosts: [{host: muster.example}], tls: [{hosts: [muster.example], secretName: tls}]}
httpRoute: {enabled: true, parentRefs: [{name: gateway}], hostnames: [muster.example]}
tls: {certificates: chart}
monitoring: {enabled: true}
livenessProbe: {tcpSocket: {port: http}}
readinessProbe: {periodSeconds: 1}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}
volumes: [{name: more, emptyDir: {}}]
volumeMounts: [{name: more, mountPath: /more}]
commonLabels: {owner: platform, app.kubernetes.io/component: registry}
topologySpreadConstraints: [{topologyKey: rack, maxSkew: 2, whenUnsatisfiable: DoNotSchedule}]
podDisruptionBudget: {minAvailable: 4}
extraEnv: [{name: QUARKUS_SHUTDOWN_DELAY, value: 9S}]
extraEnvFrom: [{secretRef: {name: settings}}]
initContainers: [{name: prepare, image: busybox}]
extraContainers: [{name: agent, image: agent, securityContext: {runAsUser: 7}}]
