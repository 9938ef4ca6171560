# Admits the operator's Prometheus pods of all namespaces. Narrow the namespaceSelector if you know theirs.
- op: add
  path: /spec/ingress/-
  value:
    ports:
      - port: http
    from:
      - namespaceSelector: {}
        podSelector:
          matchExpressions:
            - {key: app.kubernetes.io/name, operator: In, values: [prometheus, prometheus-agent]}
