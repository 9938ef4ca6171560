# Sends tokens, secrets and replication unencrypted. Your network plugin must enforce the network policy.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: muster
      spec:
        template:
          spec:
            containers:
              - name: muster
                env:
                  - {name: MUSTER_INSECURE_PLAIN_HTTP, value: "true"}
                  - {name: MUSTER_INSECURE_PLAIN_MEMBERS, value: "true"}
                  - {name: MUSTER_CLUSTER_TLS_CERTIFICATE, $patch: delete}
                  - {name: MUSTER_CLUSTER_TLS_KEY, $patch: delete}
                  - {name: MUSTER_CLUSTER_TLS_CA, $patch: delete}
                  - {name: MUSTER_CLUSTER_TLS_NAME, $patch: delete}
                  - {name: QUARKUS_TLS_KEY_STORE_PEM_MUSTER_CERT, $patch: delete}
                  - {name: QUARKUS_TLS_KEY_STORE_PEM_MUSTER_KEY, $patch: delete}
                  - {name: QUARKUS_TLS_RELOAD_PERIOD, $patch: delete}
                  - {name: QUARKUS_HTTP_INSECURE_REQUESTS, $patch: delete}
                  - {name: QUARKUS_HTTP_SSL_PORT, $patch: delete}
                startupProbe:
                  httpGet: {scheme: null}
                livenessProbe:
                  httpGet: {scheme: null}
                volumeMounts:
                  - {mountPath: /tls/http, $patch: delete}
                  - {mountPath: /tls/members, $patch: delete}
            volumes:
              - {name: tls-http, $patch: delete}
              - {name: tls-members, $patch: delete}
  - target: {kind: Service, name: "muster(-any|-members)?"}
    patch: |
      - {op: remove, path: /spec/ports/0/appProtocol}
