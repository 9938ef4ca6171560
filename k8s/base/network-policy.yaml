# Who uses HTTP shows a token, which travels in the clear: it is for pods of this namespace. Whoever reaches the port of Raft
# can join: it is for the members alone.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: muster
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: muster
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
      ports:
        - port: http
        - port: nacos
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: muster
      ports:
        - port: raft
