{{- include "muster.completeValues" . -}}
{{- if eq .Values.mode.tls "cert-manager" -}}
{{- $name := include "muster.name" . -}}
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "muster.metadata" (list . "-self-signed") }}
spec:
  selfSigned: {}
---
# Renewal keeps the key, so clients with the old CA certificate still trust new server certificates.
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "muster.metadata" (list . "-ca") }}
spec:
  secretName: {{ $name }}-ca
  isCA: true
  commonName: {{ $name }}-ca
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef:
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "muster.metadata" (list . "-ca") }}
spec:
  ca:
    secretName: {{ $name }}-ca
---
# The HTTPS certificate.
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "muster.metadata" (list . "") }}
spec:
  secretName: {{ $name }}-tls
  dnsNames:
    {{- include "muster.dnsNames" . | trim | nindent 4 }}
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef:
    name: {{ $name }}-ca
---
# The certificate for mutual TLS between members. Members reject other names, even from the same CA.
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "muster.metadata" (list . "-members") }}
spec:
  secretName: {{ $name }}-members-tls
  dnsNames: [{{ $name }}-members]
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  issuerRef:
    name: {{ $name }}-ca
{{- end }}
