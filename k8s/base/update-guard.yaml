# Refuses a rolling update while a member is down. With podManagementPolicy: Parallel, Kubernetes would restart the
# last pod regardless of the others. The policy is cluster-wide, and all installations from this base share it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: muster-updates
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/name: muster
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
    # Without a quorum, no pod is ready. When the StatefulSet shrinks, the removed members are not ready.
    - name: hasUnreadyMember
      expression: variables.ready > 0 && variables.ready < variables.replicas && variables.ready < object.spec.replicas
    # An update has stopped at its first pod. The next update, such as its rollback, replaces that pod first.
    - name: repairsUpdate
      expression: >-
        oldObject.spec.updateStrategy.type == 'RollingUpdate' &&
        oldObject.status.?currentRevision != oldObject.status.?updateRevision &&
        oldObject.status.?currentReplicas.orValue(0) == variables.replicas - 1 &&
        variables.ready == variables.replicas - 1
    # The restore of a backup stops all servers.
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
metadata:
  name: muster-updates
spec:
  policyName: muster-updates
  validationActions: [Deny]
