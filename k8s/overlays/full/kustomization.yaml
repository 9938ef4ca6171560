# The production overlay with every protocol and a shared backup volume. Copy it and remove what you do not need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../production
components:
  - ../../components/zookeeper
  - ../../components/zookeeper-tls
  - ../../components/dns
  - ../../components/backups
