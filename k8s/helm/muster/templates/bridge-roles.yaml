{{- include "muster.completeValues" . -}}
{{- range .Values.bridge.namespaces }}
{{- $name := print (include "muster.qualifiedName" $) ".bridge" }}
{{- $metadata := dict "name" $name "namespace" .name "labels" (include "muster.labels" (list $) | fromJson) | toJson }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ $metadata }}
rules:
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods, services], verbs: [list, watch]}
  {{- if .configMaps }}
  - {apiGroups: [""], resources: [configmaps], verbs: [list, watch, patch]}
  {{- end }}
  {{- if .secrets }}
  - {apiGroups: [""], resources: [secrets], verbs: [list, watch, patch]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "muster.serviceAccount" $ }}, namespace: {{ quote $.Release.Namespace }}}
{{- end }}
