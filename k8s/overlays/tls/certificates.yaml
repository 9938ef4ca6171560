# A CA of this namespace's own. Whoever uses Muster trusts it: it is ca.crt in the secret muster-tls.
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
  # A renewed CA has the same key: who trusts the one before trusts what this one signs.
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
# For those who use it. The names in the middle are the namespace: write yours.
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
# For the members among themselves: who has another name is none, though the CA is the same.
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
