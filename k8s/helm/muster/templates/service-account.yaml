apiVersion: v1
kind: ServiceAccount
{{ include "muster.metadata" (list . "") }}
automountServiceAccountToken: false
