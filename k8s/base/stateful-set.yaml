apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster
spec:
  serviceName: muster-members
  # As many as MUSTER_CLUSTER_MEMBERS names. To change it, see docs/kubernetes.md.
  replicas: 3
  # The first start of a cluster needs all of its members at once.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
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
      # One node of Kubernetes, and if there are several zones one of these, may fail.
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
      # Longer than it takes to leave the service, to answer who waits, and to hand leadership over.
      terminationGracePeriodSeconds: 30
      containers:
        - name: muster
          image: muster
          env:
            - name: MUSTER_NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Members of several clusters have the same names, and one may get an address that another had.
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
            # The network policy, or the network itself, sees to who can listen, and who can join. overlays/tls needs neither.
            - name: MUSTER_INSECURE_PLAIN_HTTP
              value: "true"
            - name: MUSTER_INSECURE_PLAIN_MEMBERS
              value: "true"
            # Not ready for so long before it stops, so that no new requests are on their way to it.
            - name: QUARKUS_SHUTDOWN_DELAY
              value: 5S
          ports:
            - name: http
              containerPort: 8080
            - name: nacos
              containerPort: 9080
            - name: raft
              containerPort: 7800
          # A long log is read before the node has started: up to ten minutes.
          startupProbe:
            httpGet:
              path: /q/health/started
              port: http
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          # A lost majority is no reason to restart a node: this asks whether the process answers.
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Three quarters are heap, which limits the data: see "Memory" in docs/operations.md.
          resources:
            requests:
              cpu: 500m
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
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
