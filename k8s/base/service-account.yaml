# Needs no RBAC role. Only the service-account-tokens component calls the Kubernetes API, to read public keys.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: muster
automountServiceAccountToken: false
