{{- include "muster.completeValues" . -}}
{{- /* The comments in k8s/base/stateful-set.yaml give the reasons for these settings. */ -}}
{{- $name := include "muster.name" . -}}
{{- $selector := include "muster.selector" . | fromYaml | toJson -}}
{{- $scheme := ternary "HTTP" "HTTPS" (empty .Values.mode.tls) -}}
{{- $image := print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "muster.metadata" (list . "") }}
  {{- /* Tells scale-guard.yaml which members may stop. validate.yaml has checked those that an upgrade drops. */}}
  {{- $removed := .Values.removedMembers | default list }}
  {{- range untilStep .Values.replicas (include "muster.installedMembers" . | int) 1 }}
  {{- $removed = append $removed (printf "%s-%d" $name .) }}
  {{- end }}
  {{- if or $removed .Values.mode.tls }}
  annotations:
    {{- with $removed }}
    muster.dev/removed-members: {{ uniq . | join "," | quote }}
    {{- end }}
    {{- with .Values.mode.tls }}
    muster.dev/certificates: {{ . }}
    {{- end }}
  {{- end }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  updateStrategy:
    {{- if eq (.Values.updateStrategy | default "") "OnDelete" }}
    type: OnDelete
    {{- else }}
    type: RollingUpdate
    rollingUpdate: {partition: 0}
    {{- end }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {{ $selector }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{ $selector }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
    {{- if .Values.mode.hasBackupClaims }}
    - metadata:
        name: member-backups
        labels: {{ $selector }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.backups.storageClass | default .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.backups.size | default "20Gi" }}
    {{- end }}
  template:
    metadata:
      labels: {{ include "muster.labels" (list . .Values.podLabels) }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "muster.serviceAccount" . }}
      automountServiceAccountToken: {{ or .Values.serviceAccount.automount .Values.serviceAccountTokens.enabled (not (empty .Values.bridge.namespaces)) }}
      enableServiceLinks: false
      {{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
      {{- if $value }}
      {{ $field }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- range $field, $value := . }}
        {{- if not (has $value (list nil "")) }}
        {{ $field }}: {{ toJson $value }}
        {{- end }}
        {{- end }}
      {{- end }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints | default (list (dict "topologyKey" "topology.kubernetes.io/zone" "maxSkew" 1 "whenUnsatisfiable" "ScheduleAnyway")) }}
        - {{ set (deepCopy .) "labelSelector" (.labelSelector | default (dict "matchLabels" (fromJson $selector))) | toJson }}
        {{- end }}
      affinity:
        {{- range $kind, $rules := .Values.affinity }}
        {{ $kind }}: {{ toJson $rules }}
        {{- end }}
        {{- if not (.Values.affinity).podAntiAffinity }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ $selector }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{ $selector }}
          {{- end }}
        {{- end }}
      {{- /* As the first process, sleep ignores SIGTERM. */}}
      terminationGracePeriodSeconds: {{ ternary 1 30 .Values.maintenance }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- include "muster.containers" (list $ .) | trim | nindent 8 }}
      {{- end }}
      containers:
        - name: muster
          image: {{ list $image .Values.image.digest | compact | join "@" | quote }}
          {{- with .Values.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          env:
            {{- include "muster.environment" . | trim | nindent 12 }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          ports:
            {{- range include "muster.clientPorts" . | fromYamlArray }}
            - {name: {{ .name }}, containerPort: {{ .port }}}
            {{- end }}
            - {name: raft, containerPort: 7800}
            {{- if .Values.dns.enabled }}
            - {name: dns, containerPort: 8600, protocol: UDP}
            - {name: dns-tcp, containerPort: 8600, protocol: TCP}
            {{- end }}
          {{- if .Values.maintenance }}
          command: [sleep, infinity]
          {{- else }}
          {{- range $field, $check := dict "startupProbe" "started" "readinessProbe" "ready" "livenessProbe" "live" }}
          {{- with get $.Values $field }}
          {{- $httpGet := dict "path" (print "/q/health/" $check) "port" "http" "scheme" $scheme }}
          {{- if and (eq $check "ready") $.Values.readinessPort (not .httpGet) }}
          {{- $httpGet = dict "path" $httpGet.path "port" $.Values.readinessPort }}
          {{- end }}
          {{- $probe := deepCopy . }}
          {{- if and (eq $check "ready") (gt $.Values.replicas 1) }}
          {{- $pause := ternary $.Values.minReadySeconds 30 (hasKey $.Values "minReadySeconds") }}
          {{- $_ := set $probe "initialDelaySeconds" (max $pause .initialDelaySeconds) }}
          {{- end }}
          {{ $field }}: {{ ternary (merge dict $probe (dict "httpGet" $httpGet)) $probe (empty (or .exec .tcpSocket .grpc)) | toJson }}
          {{- end }}
          {{- end }}
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson .Values.resources }}
          {{- with .Values.securityContext }}
          securityContext: {{ toJson . }}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.mode.tls }}
            - {name: tls-http, mountPath: /tls/http, readOnly: true}
            - {name: tls-members, mountPath: /tls/members, readOnly: true}
            {{- end }}
            {{- if eq .Values.mode.backups "perMember" }}
            - {name: member-backups, mountPath: /backups}
            {{- else if .Values.mode.backups }}
            - {name: backups, mountPath: /backups, subPathExpr: $(MUSTER_NODE_NAME)}
            {{- end }}
            {{- range concat (.Values.extraVolumeMounts | default list) (.Values.volumeMounts | default list) }}
            - {{ toJson . }}
            {{- end }}
        {{- include "muster.containers" (list . .Values.extraContainers) | trim | nindent 8 }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 256Mi}
        {{- if .Values.mode.tls }}
        - name: tls-http
          secret: {secretName: {{ $name }}-tls}
        - name: tls-members
          secret: {secretName: {{ $name }}-members-tls}
        {{- end }}
        {{- if eq .Values.mode.backups "shared" }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ $name }}-backups}
        {{- end }}
        {{- range concat (.Values.extraVolumes | default list) (.Values.volumes | default list) }}
        - {{ toJson . }}
        {{- end }}
