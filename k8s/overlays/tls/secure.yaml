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
            - name: MUSTER_INSECURE_PLAIN_HTTP
              $patch: delete
            - name: MUSTER_INSECURE_PLAIN_MEMBERS
              $patch: delete
            - name: MUSTER_CLUSTER_TLS_CERTIFICATE
              value: /tls/members/tls.crt
            - name: MUSTER_CLUSTER_TLS_KEY
              value: /tls/members/tls.key
            - name: MUSTER_CLUSTER_TLS_CA
              value: /tls/members/ca.crt
            - name: MUSTER_CLUSTER_TLS_NAME
              value: muster-members
            - name: QUARKUS_TLS_KEY_STORE_PEM_MUSTER_CERT
              value: /tls/http/tls.crt
            - name: QUARKUS_TLS_KEY_STORE_PEM_MUSTER_KEY
              value: /tls/http/tls.key
            - name: QUARKUS_TLS_RELOAD_PERIOD
              value: 1H
            # Serves only HTTPS, on the same port.
            - name: QUARKUS_HTTP_INSECURE_REQUESTS
              value: disabled
            - name: QUARKUS_HTTP_SSL_PORT
              value: "8080"
          startupProbe:
            httpGet:
              scheme: HTTPS
          livenessProbe:
            httpGet:
              scheme: HTTPS
          volumeMounts:
            - name: tls-http
              mountPath: /tls/http
              readOnly: true
            - name: tls-members
              mountPath: /tls/members
              readOnly: true
      volumes:
        - name: tls-http
          secret:
            secretName: muster-tls
        - name: tls-members
          secret:
            secretName: muster-members-tls
