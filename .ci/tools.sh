# Installs the programs that tests need and puts them on the PATH. Sourced by the scripts in .ci from the repository root.

missing=()
command -v dig >/dev/null || missing+=(bind9-dnsutils)
command -v chromium-headless-shell >/dev/null || missing+=(chromium-headless-shell)
command -v nginx >/dev/null || missing+=(nginx)
command -v faketime >/dev/null || missing+=(faketime)
command -v jq >/dev/null || missing+=(jq)
command -v zsh >/dev/null || missing+=(zsh)
command -v haproxy >/dev/null || missing+=(haproxy)
command -v wrk >/dev/null || missing+=(wrk)
command -v promtool >/dev/null || missing+=(prometheus)
command -v shellcheck >/dev/null || missing+=(shellcheck)
command -v pyflakes3 >/dev/null || missing+=(pyflakes3)
command -v systemd-analyze >/dev/null || missing+=(systemd)
command -v ssh-keygen >/dev/null || missing+=(openssh-client)
command -v gcc >/dev/null || missing+=(gcc libc6-dev)
# Simulated pods run in network namespaces.
command -v dnsmasq >/dev/null || missing+=(dnsmasq-base)
command -v ip >/dev/null || missing+=(iproute2)
command -v iptables >/dev/null || missing+=(iptables)
if [ ${#missing[@]} -gt 0 ] && command -v apt-get >/dev/null && [ "$(id -u)" = 0 ]; then
  (apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}") >&2
fi
# Debian has no Consul, Gitea or OpenTofu, and its Prometheus lacks Consul discovery. The chart is tested in a real API server.
tools=$PWD/target/conda
if [ ! -x "$tools/bin/actionlint" ] && command -v micromamba >/dev/null; then
  micromamba create -y -q -p "$tools" -c conda-forge consul=1.7.3 gitea=1.25.5 opentofu prometheus \
    kubernetes-helm=4.2.0 kubernetes-client=1.34.3 kubernetes-server=1.34.3 etcd=3.4.16 rclone actionlint >&2
fi
PATH=$PATH:$tools/bin
for program in consul gitea tofu helm kubectl kube-apiserver kube-controller-manager etcd rclone actionlint; do
  command -v $program >/dev/null || {
    echo "The tests need $program or micromamba on the PATH." >&2
    exit 1
  }
done
[ ! -x "$tools/bin/prometheus" ] || export PROMETHEUS=$tools/bin/prometheus
