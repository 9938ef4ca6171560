apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
spec:
  serviceName: muster-members
  # Must match the length of MUSTER_CLUSTER_MEMBERS. To change it, see docs/operations/kubernetes.md.
  replicas: 3
  # The first start of a cluster needs all of its members at once.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Without this, a pod that is deleted during an update may come back with the old template.
    rollingUpdate: {partition: 0}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
    # Backups have a volume of their own, so that they neither fill the data's volume nor are lost with it.
    - metadata:
        name: member-backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
  template:
    spec:
      serviceAccountName: muster
      automountServiceAccountToken: false
      # A service named muster-dns would set MUSTER_DNS_PORT, which means something else to Muster.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # Spreads the members, so that the cluster survives the loss of a node or zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: muster
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: muster
      # Covers sending the clients away, the shutdown delay and transferring leadership.
      terminationGracePeriodSeconds: 30
      containers:
        - name: muster
          image: muster
          env:
            - name: MUSTER_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Clusters in other namespaces have the same member names, and pod addresses are reused.
            - name: MUSTER_CLUSTER_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: MUSTER_CLUSTER_MEMBERS
              value: muster-0@muster-0.muster-members:7800,muster-1@muster-1.muster-members:7800,muster-2@muster-2.muster-members:7800
            - name: MUSTER_CLUSTER_BIND_ADDRESS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: MUSTER_DATA_DIR
              value: /data
            # Without this Secret, everything works except secret items.
            - name: MUSTER_SECRETS_KEYS
              valueFrom:
                secretKeyRef:
                  name: muster-master-key
                  key: keys
                  optional: true
            - name: QUARKUS_HTTP_HOST
              value: 0.0.0.0
            # Keeps the readiness probe apart from the clients, whose load would otherwise move to the other members.
            - name: MUSTER_READINESS_PORT
              value: "8079"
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
            - name: MUSTER_BACKUP_DIR
              value: /backups
            # The pod reports not ready for this long before it stops, so that the Service stops routing to it.
            - name: QUARKUS_SHUTDOWN_DELAY
              value: 5S
          ports:
            - name: http
              containerPort: 8080
            - name: nacos
              containerPort: 9080
            - name: raft
              containerPort: 7800
          # Allows ten minutes for replaying a long log.
          startupProbe:
            httpGet:
              path: /q/health/started
              port: http
              scheme: HTTPS
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: 8079
            # Lets the clients of one member reconnect before a rolling update stops the next.
            # Up to Kubernetes 1.33, such an update ignores minReadySeconds if pods start in parallel.
            initialDelaySeconds: 30
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # Checks only that the process responds, because a restart does not fix a lost quorum.
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: http
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Shows in the pod's status why the server exited.
          terminationMessagePolicy: FallbackToLogsOnError
          # A fleet reconnects as fast as the CPU allows: request one core per 1,000 processes of a member.
          # The heap is 75% of the memory and limits the data size: see "Memory" in docs/operations/cluster.md.
          resources:
            requests:
              cpu: "1"
              memory: 4Gi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: member-backups
              mountPath: /backups
            - name: tls-http
              mountPath: /tls/http
              readOnly: true
            - name: tls-members
              mountPath: /tls/members
              readOnly: true
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
        # Pods wait until these Secrets exist. overlays/tls has cert-manager create them.
        - name: tls-http
          secret:
            secretName: muster-tls
        - name: tls-members
          secret:
            secretName: muster-members-tls
