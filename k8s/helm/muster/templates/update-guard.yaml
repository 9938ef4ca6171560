{{- include "muster.completeValues" . -}}
{{- /* "helm upgrade" has the check in validate.yaml. The comments in k8s/base/update-guard.yaml explain these rules. */ -}}
{{- $byDefault := or (not .Values.mode.seesCluster) .Values.scaleGuard.enabled -}}
{{- if and (gt .Values.replicas 1) (dig "enabled" $byDefault (.Values.updateGuard | default dict)) -}}
{{- $name := printf "%s-updates.%s" (include "muster.name" .) .Release.Namespace -}}
{{- $metadata := dict "name" $name "labels" (include "muster.labels" (list .) | fromJson) | toJson -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{ $metadata }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    objectSelector:
      matchLabels: {{ include "muster.selector" . | fromYaml | toJson }}
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets]
  variables:
    - name: ready
      expression: oldObject.status.?readyReplicas.orValue(0)
    - name: replicas
      expression: oldObject.spec.replicas
    - name: restartsPods
      expression: >-
        object.spec.updateStrategy.type == 'RollingUpdate' &&
        (object.spec.template != oldObject.spec.template || oldObject.spec.updateStrategy.type == 'OnDelete')
    - name: hasUnreadyMember
      expression: variables.ready > 0 && variables.ready < variables.replicas && variables.ready < object.spec.replicas
    - name: repairsUpdate
      expression: >-
        oldObject.spec.updateStrategy.type == 'RollingUpdate' &&
        oldObject.status.?currentRevision != oldObject.status.?updateRevision &&
        oldObject.status.?currentReplicas.orValue(0) == variables.replicas - 1 &&
        variables.ready == variables.replicas - 1
    - name: startsMaintenance
      expression: object.spec.template.spec.containers[0].?command.orValue([]) == ['sleep', 'infinity']
  validations:
    - expression: >-
        !variables.restartsPods || !variables.hasUnreadyMember || variables.repairsUpdate || variables.startsMaintenance
      message: >-
        A pod of Muster is not ready, so restarting another could lose the quorum. Repair or delete that pod first.
        If it needs this change, use the update strategy OnDelete until it is ready.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{ $metadata }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
