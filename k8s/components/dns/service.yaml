apiVersion: v1
kind: Service
metadata:
  name: muster-dns
spec:
  # Members answer from local data, which needs no quorum.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: muster
  ports:
    - {name: dns, port: 8600, targetPort: dns, protocol: UDP}
    - {name: dns-tcp, port: 8600, targetPort: dns-tcp, protocol: TCP}
---
# Allows queries from this namespace and from CoreDNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: muster-dns
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: muster
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
      ports:
        - {port: dns, protocol: UDP}
        - {port: dns-tcp, protocol: TCP}
