# A private CA for this namespace. Clients must trust ca.crt in the Secret muster-tls.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: muster-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-ca
spec:
  secretName: muster-ca
  isCA: true
  commonName: muster-ca
  duration: 87600h
  # Renewal keeps the key, so clients with the old CA certificate still trust new server certificates.
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
  issuerRef:
    name: muster-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: muster-ca
spec:
  ca:
    secretName: muster-ca
---
# The HTTPS certificate. In these names, replace the second label with your namespace.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster
spec:
  secretName: muster-tls
  dnsNames:
    - muster
    - muster.muster
    - muster.muster.svc
    - muster.muster.svc.cluster.local
    - muster-any
    - muster-any.muster
    - muster-any.muster.svc
    - muster-any.muster.svc.cluster.local
    - localhost
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  issuerRef:
    name: muster-ca
---
# The certificate for mutual TLS between members. Members reject other names, even from the same CA.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: muster-members
spec:
  secretName: muster-members-tls
  dnsNames:
    - muster-members
  duration: 2160h
  renewBefore: 720h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  usages:
    - digital signature
    - server auth
    - client auth
  issuerRef:
    name: muster-ca
