{{- $isService := include "raft.isService" . }}
{{- if and $isService (eq .Values.image "localhost/raft:local") }}{{ fail "Set image to that of your service." }}{{ end }}
{{- $env := include ($isService | empty | ternary "raft.serverEnv" "raft.serviceEnv") . | fromYaml }}
{{- range keys .Values.env }}
{{- if or (hasKey $env .) (has . (list "Raft__BootstrapExpect" "Raft__Api__Token")) }}
{{- fail (printf "The chart sets %s. Remove it from env." .) }}
{{- end }}
{{- end }}
{{- $env = merge $env .Values.env }}
{{- if not $isService }}{{ $env = merge $env (dict "RAFT_LOG_FORMAT" "json" "RAFT_MAX_STATE_BYTES" "256MiB") }}{{ end }}
{{- $container := $isService | empty | ternary "raft" "service" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "raft.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if $isService }}
  ordinals: {start: 1}
  {{- end }}
  serviceName: {{ .Release.Name }}-peers
  # No node is ready without the others, so they start together. An update still replaces one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "raft.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "raft.labels" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: {{ $container }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      # The variables of services would begin with RAFT_, like those of the program.
      enableServiceLinks: false
      {{- if $isService }}
      # The drain, preStop, and the time in which the host stops its other services.
      terminationGracePeriodSeconds: {{ add (int .Values.drainSeconds) 30 }}
      {{- end }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      {{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- with $value }}
      {{ $key }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if .Values.onePodPerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "raft.labels" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "raft.labels" . | nindent 14 }}
      initContainers:
        # The node gets only its own key, so that it can't vote as another node.
        - name: certs
          {{- include "raft.container" . | nindent 10 }}
          {{- if $isService }}
          command: [cp, -f, /secret/ca.pem, /secret/node-n$(POD_INDEX).pem, /certs]
          env:
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
          {{- else }}
          command: [cp, -f, /secret/ca.pem, /secret/root-token, /secret/node-$(POD_NAME).pem, /certs]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          {{- end }}
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: certs, mountPath: /certs}
      containers:
        - name: {{ $container }}
          {{- include "raft.container" . | nindent 10 }}
          {{- if not $isService }}
          command: [raft, node]
          {{- end }}
          {{- with include "raft.envSecret" . }}
          envFrom: [{secretRef: {name: {{ quote . }}}}]
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- if $isService }}
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: POD_MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: Raft__BootstrapExpect
              valueFrom: {configMapKeyRef: {name: {{ .Release.Name }}-bootstrap, key: expect}}
            # Named here, so that no pod starts without it: each would create a token of its own.
            - name: Raft__Api__Token
              valueFrom: {secretKeyRef: {name: {{ include "raft.envSecret" . | quote }}, key: Raft__Api__Token}}
            {{- end }}
            {{- range $name, $value := $env }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
          ports:
            - {name: {{ include "raft.scheme" . }}, containerPort: 8080}
            {{- if not $isService }}
            - {name: monitoring, containerPort: 8079}
            {{- end }}
            - {name: peers, containerPort: 4053}
          # A node is live without a majority: a restart would not create one.
          startupProbe:
            httpGet: {path: /health/live, {{ include "raft.probePort" . }}}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, {{ include "raft.probePort" . }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An election is over before three probes have failed.
          readinessProbe:
            httpGet: {path: /health/ready, {{ include "raft.probePort" . }}}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
          # The service stops sending clients before the node stops answering them.
          lifecycle:
            preStop: {sleep: {seconds: 5}}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: certs, mountPath: /certs, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.backupClaim }}
            - {name: backups, mountPath: /backups}
            {{- end }}
      volumes:
        - name: secret
          secret:
            secretName: {{ include "raft.certsSecret" . }}
            defaultMode: 288 # r--r-----
        - name: certs
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
        {{- with .Values.backupClaim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
