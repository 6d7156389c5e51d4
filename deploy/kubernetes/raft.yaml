# ./dev kubernetes --write renders this file from deploy/helm/raft. docs/kubernetes.md says how to use it.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raft
  labels:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: raft
      app.kubernetes.io/instance: raft
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{port: 4053}]
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: raft
              app.kubernetes.io/instance: raft
    - ports: [{port: 8080}]
      from:
        - podSelector:
            matchLabels:
              raft-client: "true"
  egress:
    - ports: [{port: 4053}]
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: raft
              app.kubernetes.io/instance: raft
    # DNS, at any address: a cache on the machine is not a pod.
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
  labels:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
spec:
  # One, even with five nodes: the cluster then survives a failure during maintenance.
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: raft
      app.kubernetes.io/instance: raft
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: raft
  labels:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
spec:
  ipFamilies: [IPv4]
  selector:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
  ports:
    - {name: https, port: 8080, targetPort: https}
---
# Gives each pod a DNS name. The nodes need these names to become ready.
apiVersion: v1
kind: Service
metadata:
  name: raft-peers
  labels:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ipFamilies: [IPv4]
  selector:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
  ports:
    - {name: https, port: 8080, targetPort: https}
    - {name: monitoring, port: 8079, targetPort: monitoring}
    - {name: peers, port: 4053, targetPort: peers}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
  labels:
    app.kubernetes.io/name: raft
    app.kubernetes.io/instance: raft
spec:
  replicas: 3
  serviceName: raft-peers
  # No node is ready without the others, so they start together. An update still replaces one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: raft
      app.kubernetes.io/instance: raft
  template:
    metadata:
      labels:
        app.kubernetes.io/name: raft
        app.kubernetes.io/instance: raft
      annotations:
        kubectl.kubernetes.io/default-container: raft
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
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: raft
                  app.kubernetes.io/instance: raft
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: raft
              app.kubernetes.io/instance: raft
      initContainers:
        # The node gets only its own key, so that it can't vote as another node.
        - name: certs
          image: "localhost/raft:local"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 250m
              memory: 1Gi
          command: [cp, -f, /secret/ca.pem, /secret/root-token, /secret/node-$(POD_NAME).pem, /certs]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: certs, mountPath: /certs}
      containers:
        - name: raft
          image: "localhost/raft:local"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 250m
              memory: 1Gi
          command: [raft, node]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: RAFT_CERTS
              value: "/certs"
            - name: RAFT_DATA
              value: "/data"
            - name: RAFT_HTTP
              value: "0.0.0.0:8080"
            - name: RAFT_HTTP_HOSTS
              value: "raft,raft.$(POD_NAMESPACE),raft.$(POD_NAMESPACE).svc,raft.$(POD_NAMESPACE).svc.cluster.local,$(POD_NAME).raft-peers,$(POD_NAME).raft-peers.$(POD_NAMESPACE),$(POD_NAME).raft-peers.$(POD_NAMESPACE).svc,$(POD_NAME).raft-peers.$(POD_NAMESPACE).svc.cluster.local"
            - name: RAFT_HTTP_MONITORING
              value: "0.0.0.0:8079"
            - name: RAFT_LOG_FORMAT
              value: "json"
            - name: RAFT_MAX_STATE_BYTES
              value: "256MiB"
            - name: RAFT_MEMBERS
              value: "raft-0=raft-0.raft-peers.$(POD_NAMESPACE).svc.cluster.local:4053,raft-1=raft-1.raft-peers.$(POD_NAMESPACE).svc.cluster.local:4053,raft-2=raft-2.raft-peers.$(POD_NAMESPACE).svc.cluster.local:4053"
            - name: RAFT_NODE
              value: "https://localhost:8080"
            - name: RAFT_NODE_ID
              value: "$(POD_NAME)"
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
          # An election is over before three probes have failed.
          readinessProbe:
            httpGet: {path: /health/ready, port: monitoring, scheme: HTTPS}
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
            secretName: raft-certs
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
        resources:
          requests:
            storage: 8Gi
