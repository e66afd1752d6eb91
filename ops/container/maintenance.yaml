# A pod with the volumes and settings of quorate-0, for commands that need the node to be stopped.
# See docs/guide/install/kubernetes.md.
apiVersion: v1
kind: Pod
metadata:
  # It has none of the nodes' labels, so no service sends requests to it.
  name: quorate-maintenance
spec:
  # The node takes its name from the host name.
  hostname: quorate-0
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: quorate
      image: localhost/quorate:0.6.0
      # Waits for input that never comes.
      command: [cat]
      stdin: true
      env:
        - {name: QUORATE_CONFIG, value: /etc/quorate-nodes/quorate-0.toml}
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
    - {name: key, persistentVolumeClaim: {claimName: key-quorate-0}}
    - {name: data, persistentVolumeClaim: {claimName: data-quorate-0}}
    - {name: run, emptyDir: {medium: Memory}}
