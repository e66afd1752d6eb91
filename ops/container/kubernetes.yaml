# Three Quorate nodes on three Kubernetes nodes. See docs/guide/install/kubernetes.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorate
data:
  # A data directory must be empty at first, which the root of a volume often is not.
  # Replace mfa.example.org with the name or address at which devices reach the service `quorate`.
  quorate-0.toml: |
    node.data_dir = "/var/lib/quorate/data"
    cluster.advertise = "quorate-0.quorate-nodes:7443"
    radius.advertise = "mfa.example.org:1812"
  quorate-1.toml: |
    node.data_dir = "/var/lib/quorate/data"
    cluster.advertise = "quorate-1.quorate-nodes:7443"
    radius.advertise = "mfa.example.org:1812"
  quorate-2.toml: |
    node.data_dir = "/var/lib/quorate/data"
    cluster.advertise = "quorate-2.quorate-nodes:7443"
    radius.advertise = "mfa.example.org:1812"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate-nodes
  replicas: 3
  # No pod is ready without a quorum, so they must start together. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 30
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorate}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # A node finishes its logins and transfers leadership before it stops.
      terminationGracePeriodSeconds: 90
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: quorate}
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        # Otherwise, every start would make the private keys readable by the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
        sysctls:
          - {name: net.ipv4.ip_unprivileged_port_start, value: "443"}
      containers:
        - name: quorate
          image: localhost/quorate:0.6.0
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: QUORATE_CONFIG
              value: /etc/quorate-nodes/$(POD_NAME).toml
          ports:
            - {name: https, containerPort: 443}
            - {name: radius, containerPort: 1812, protocol: UDP}
            - {name: radsec, containerPort: 2083}
            - {name: cluster, containerPort: 7443, protocol: UDP}
            - {name: cluster-tcp, containerPort: 7443}
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /livez}
            failureThreshold: 60
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /livez}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /readyz}
            periodSeconds: 2
          # There is no CPU limit, because throttling delays heartbeats and causes elections.
          resources:
            requests: {cpu: "1", memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/quorate-nodes, readOnly: true}
            - {name: key, mountPath: /etc/quorate}
            - {name: data, mountPath: /var/lib/quorate}
            - {name: run, mountPath: /run/quorate}
      volumes:
        - {name: config, configMap: {name: quorate}}
        - {name: run, emptyDir: {medium: Memory}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 100Gi}}
    # The application key has its own volume, so that a snapshot of the data does not contain it.
    - metadata: {name: key}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: quorate-nodes
spec:
  clusterIP: None
  # The nodes must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: cluster, port: 7443, protocol: UDP}
    - {name: cluster-tcp, port: 7443}
---
apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  type: LoadBalancer
  # Keeps the source address, by which Quorate recognises RADIUS clients and applies rules.
  externalTrafficPolicy: Local
  selector: {app.kubernetes.io/name: quorate}
  ports:
    - {name: https, port: 443}
    - {name: radius, port: 1812, protocol: UDP}
    - {name: radsec, port: 2083}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorate}
