# shellcheck shell=bash
# A Kubernetes cluster of one machine, for ops/dev/test-kubernetes. It has almost no authentication, so it must run in
# mount, network and process namespaces of its own.
: "${tools:?the folder with Kubernetes}"

# start_kubernetes ARCHIVE: returns when pods can run the image in this OCI archive.
start_kubernetes() {
    isolate
    start_control_plane
    start_node "$1"
    start dns serve_names
    provide_volumes
    eventually kubectl get serviceaccount default
    eventually kubectl wait --for=condition=Ready node/machine --timeout=0
}

explain() {
    tail -n 3 /run/logs/* >&2
    kubectl get pods,pvc >&2 || true
    kubectl logs -l app.kubernetes.io/name=quorate --prefix --tail 15 >&2 || true
    fail "$1"
}

eventually() {
    local deadline=$((SECONDS + 180))
    until "$@" &> /run/output < /dev/null; do
        [ $SECONDS -lt $deadline ] || explain "timed out: $*: $(cat /run/output)"
        sleep 1
    done
}

# start NAME COMMAND…
start() { "${@:2}" &> "/run/logs/$1" < /dev/null & }

isolate() {
    local directory setting
    for directory in /run /dev/shm /var/lib /var/log; do mount -t tmpfs none "$directory"; done
    # The kubelet would change how the whole machine reacts to a panic or a lack of memory, so it gets copies.
    for directory in /proc/sys/{kernel,vm}; do mount --bind -o ro "$directory" "$directory"; done
    for setting in /proc/sys/vm/{overcommit_memory,panic_on_oom} \
        /proc/sys/kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
        install -D "$setting" "/run/$setting"
        mount --bind "/run/$setting" "$setting"
    done
    mount --make-rshared /
    mkdir /run/{logs,kubernetes,cni}
    cd /run/kubernetes || exit
    unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
    export PATH=$tools/bin:$tools/containerd/usr/bin:$PATH KUBECONFIG=/run/kubernetes/config KUBECACHEDIR=/run/kubectl
    hostname machine
    ip link set lo up
    ip link add pods type bridge
    ip address add 10.88.0.1/16 dev pods
    ip link set pods up
    ip route add default dev pods
}

start_control_plane() {
    local token
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" > tokens
    openssl genrsa -out accounts.key 2> /dev/null
    {
        kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify
        kubectl config set-credentials admin --token "$token"
        kubectl config set-context test --cluster test --user admin
        kubectl config use-context test
    } > /dev/null
    start etcd etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 \
        --listen-peer-urls http://127.0.0.1:2380 --advertise-client-urls http://127.0.0.1:2379
    start apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 \
        --cert-dir certificates --advertise-address 10.88.0.1 --service-cluster-ip-range 10.96.0.0/24 \
        --token-auth-file tokens --authorization-mode RBAC --kubelet-preferred-address-types InternalIP \
        --service-account-issuer https://test \
        --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
    eventually kubectl get --raw /readyz
    start controllers kube-controller-manager --kubeconfig config --leader-elect=false --secure-port 0
    start scheduler kube-scheduler --kubeconfig config --leader-elect=false --secure-port 0
}

start_node() {
    cat > /run/cni/pods.conflist << END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "isDefaultGateway": true,
  "ipam": {"type": "host-local", "subnet": "10.88.0.0/16"}}]}
END
    cat > containerd.toml << END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "/run/cni"}
END
    cat > kubelet.yaml << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [10.88.0.1]
clusterDomain: cluster.local
resolvConf: ""
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
evictionHard: {memory.available: 1Mi}
oomScoreAdj: 0
volumePluginDir: /run/kubernetes/plugins
END
    start containerd containerd --config containerd.toml
    eventually ctr version
    ctr --namespace k8s.io images import "$1" > /dev/null
    import_pause_image
    start kubelet kubelet --config kubelet.yaml --kubeconfig config --node-ip 10.88.0.1
    start proxy kube-proxy --kubeconfig config --conntrack-max-per-core 0 --oom-score-adj 0
}

# Every pod has a container that only holds its namespaces.
import_pause_image() {
    mkdir pause
    { echo /bin/sleep; ldd /bin/sleep | grep -o '/[^ ]*'; } | xargs cp --parents --dereference -t pause
    tar -cf pause.tar -C pause .
    podman import --quiet --change 'ENTRYPOINT ["/bin/sleep", "infinity"]' pause.tar localhost/pause:1 > /dev/null
    podman save --quiet --format oci-archive localhost/pause:1 | ctr --namespace k8s.io images import - > /dev/null
}

# Publishes the pods of the headless service, as the cluster's DNS would.
serve_names() {
    local dnsmasq names
    local hosts='[.endpoints[]? | "\(.addresses[0]) \(.hostname).quorate-nodes.default.svc.cluster.local"]'
    touch hosts
    dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --addn-hosts="$PWD/hosts" &
    dnsmasq=$!
    kubectl get endpointslices -l kubernetes.io/service-name=quorate-nodes --watch -o json |
        jq --unbuffered -r "$hosts"' | join(",")' |
        while read -r names; do
            tr , '\n' <<< "$names" > hosts
            kill -HUP $dnsmasq
        done
}

# Enough for a setup, a recovery and a restore. Like a new file system, each has a folder lost+found.
provide_volumes() {
    local number
    {
        echo '{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner,
            metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}'
        for number in {1..16}; do
            mkdir -p "/run/volumes/$number/lost+found"
            cat << END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  storageClassName: local
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /run/volumes/$number}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
END
        done
    } | sed '1i ---' | kubectl apply -f - > /dev/null
}
