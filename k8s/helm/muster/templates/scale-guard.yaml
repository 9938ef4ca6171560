{{- include "muster.completeValues" . -}}
{{- if .Values.scaleGuard.enabled -}}
{{- $name := include "muster.qualifiedName" . -}}
{{- $metadata := dict "name" $name "labels" (include "muster.labels" (list .) | fromJson) | toJson -}}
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
    {{- /* The names in MUSTER_CLUSTER_MEMBERS. A scale request has no pod template, and so lists none. */}}
    {{- range $variable, $object := dict "members" "object" "oldMembers" "oldObject" }}
    - name: {{ $variable }}
      expression: >-
        request.kind.kind == 'Scale' ? [] :
        {{ $object }}.spec.template.spec.containers.filter(c, c.name == 'muster')[0].env
          .filter(e, e.name == 'MUSTER_CLUSTER_MEMBERS' && has(e.value))
          .map(e, e.value.split(',').map(member, member.split('@')[0]))[?0].orValue([])
    {{- end }}
    - name: removed
      expression: object.metadata.?annotations[?'muster.dev/removed-members'].orValue('').split(',')
  validations:
    # An upgrade is judged by its own list, since this policy changes after it.
    - expression: >-
        variables.replicas == 0 ||
        variables.replicas >= (request.kind.kind == 'Scale' ? {{ .Values.replicas }} : size(variables.members))
      message: Muster needs a pod for each member. To shrink it, run "muster cluster remove", then lower the chart's replicas.
    # The other rules cover tools such as Argo CD, which render the chart without the checks of "helm upgrade".
    - expression: >-
        variables.replicas == 0 || variables.replicas >= oldObject.spec.?replicas.orValue(0) ||
        oldObject.status.?readyReplicas.orValue(0) <= variables.replicas
      message: A pod that would stop is still a member. Run "muster cluster remove" first.
    # The number of ready pods does not show which pod is down, or why.
    - expression: variables.oldMembers.all(name, name in variables.members || name in variables.removed)
      message: A pod that would stop may still be a member. Run "muster cluster remove", then list it in the chart's removedMembers.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ $metadata }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
