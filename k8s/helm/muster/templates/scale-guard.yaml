{{- include "muster.completeValues" . -}}
{{- if .Values.scaleGuard.enabled -}}
{{- $name := include "muster.qualifiedName" . -}}
{{- $metadata := dict "name" $name "labels" (include "muster.labels" . | fromYaml) | toJson -}}
# Pods that disappear still count as voters, so scaling down can lose the quorum. Stopping all pods is allowed.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{ $metadata }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ include "muster.name" . }}]
  variables:
    - name: replicas
      expression: object.spec.?replicas.orValue(0)
    # A scale request has no pod template. An upgrade is judged by its own list, since this policy changes after it.
    - name: members
      expression: >-
        request.kind.kind == 'Scale' ? {{ .Values.replicas }} :
        object.spec.template.spec.containers.filter(c, c.name == 'muster')[0].env
          .filter(e, e.name == 'MUSTER_CLUSTER_MEMBERS').map(e, size(e.value.split(',')))[?0].orValue(1)
  validations:
    - expression: variables.replicas == 0 || variables.replicas >= variables.members
      message: Muster needs a pod for each member. To shrink it, run "muster cluster remove", then lower the chart's replicas.
    # Covers tools such as Argo CD, which render the chart without the checks of "helm upgrade".
    - expression: >-
        variables.replicas == 0 || variables.replicas >= oldObject.spec.?replicas.orValue(0) ||
        oldObject.status.?readyReplicas.orValue(0) <= variables.replicas
      message: A pod that would stop is still a member. Run "muster cluster remove" first.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ $metadata }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
