# Only pods in this namespace may connect to the client ports, and only members to the Raft port.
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
    # Some load balancers copy the readiness probe. Its port tells nothing but the readiness.
    - ports:
        - port: 8079
