# Routes to members that are in a quorum and up to date.
apiVersion: v1
kind: Service
metadata:
  name: muster
spec:
  ports:
    - name: http
      port: 8080
      targetPort: http
      # A service mesh would take the port's name for its protocol.
      appProtocol: https
    - name: nacos
      port: 9080
      targetPort: nacos
---
# Routes to every member, so local reads and the dashboard keep working without a quorum.
apiVersion: v1
kind: Service
metadata:
  name: muster-any
spec:
  publishNotReadyAddresses: true
  ports:
    - name: http
      port: 8080
      targetPort: http
      appProtocol: https
---
# Gives each member a name, such as muster-0.muster-members. Members must find each other before any can be ready.
apiVersion: v1
kind: Service
metadata:
  name: muster-members
  labels:
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: http
      port: 8080
      targetPort: http
      appProtocol: https
    - name: raft
      port: 7800
      targetPort: raft
