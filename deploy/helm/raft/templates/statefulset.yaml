{{- $env := include "raft.env" . | fromYaml }}
{{- range keys .Values.env }}
{{- if hasKey $env . }}{{ fail (printf "The chart sets %s. Remove it from env." .) }}{{ end }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "raft.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}-peers
  # No node is ready without the others, so they start together. An update still replaces one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "raft.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "raft.labels" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: raft
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      # The variables of services would begin with RAFT_, like those of the program.
      enableServiceLinks: false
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
          command: [cp, -f, /secret/ca.pem, /secret/root-token, /secret/node-$(POD_NAME).pem, /certs]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: certs, mountPath: /certs}
      containers:
        - name: raft
          {{- include "raft.container" . | nindent 10 }}
          command: [raft, node]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            {{- range $name, $value := merge $env .Values.env }}
            - name: {{ $name }}
              value: {{ $value | quote }}
            {{- end }}
          ports:
            - {name: https, containerPort: 8080}
            - {name: monitoring, containerPort: 8079}
            - {name: peers, containerPort: 4053}
          # A node is live without a majority: a restart would not create one.
          startupProbe:
            httpGet: {path: /health/live, port: monitoring, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /health/live, port: monitoring, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # An election is over before three probes have failed. DNS caches may keep the old address of a pod for 30 seconds,
          # and the next pod must not stop before all nodes reach this one. minReadySeconds would not hold it back: drains ignore
          # it, and so do updates of Parallel pods in older versions of Kubernetes.
          readinessProbe:
            httpGet: {path: /health/ready, port: monitoring, scheme: HTTPS}
            initialDelaySeconds: 30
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
      volumes:
        - name: secret
          secret:
            secretName: {{ include "raft.certsSecret" . }}
            defaultMode: 288 # r--r-----
        - name: certs
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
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
