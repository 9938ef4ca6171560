#!/bin/sh
# Runs COMMAND in a simulated pod: its own address, a DNS server, a read-only root, a volume at /data, secrets at /tls,
# and the server and JVM at the image's paths. The mounts and the address disappear when the command exits.
#
#   unshare --net --mount pod.sh NETWORK ADDRESS SEARCH VOLUME SECRETS SERVER JAVA USER COMMAND...
#
# NETWORK: the process id of network.sh. SEARCH: the DNS search domains. USER: UID:GID, such as 10001:10001.
set -eu
network=$1 address=$2 search=$3 volume=$4 secrets=$5 server=$6 java=$7 user=$8
shift 8
dist=$(dirname "$0")/../../../main/dist

port=pod-${address##*.}
ip link set lo up
ip link add eth0 type veth peer name "$port" netns "$network"
ip address add "$address/24" dev eth0
ip link set eth0 up
nsenter --net --target "$network" ip link set "$port" master cluster up

# This mount hides the host's /mnt from this process only.
mount -t tmpfs -o mode=755 pod /mnt
cd /mnt
for folder in bin sbin lib lib64 usr; do
  if [ -L "/$folder" ]; then
    cp -P "/$folder" .
  elif [ -d "/$folder" ]; then
    mkdir "$folder"
    mount --rbind "/$folder" "$folder"
  fi
done
mkdir -p backups data tls dev proc tmp opt/muster opt/java/openjdk
mount --rbind /dev dev
mount --rbind /proc proc
mount --bind "$secrets" tls
cp "$dist/image/muster" "$dist"/jvm/*options* "$server"/*.jar opt/muster
for folder in app lib quarkus; do
  mkdir "opt/muster/$folder"
  mount --bind "$server/$folder" "opt/muster/$folder"
done
mount --rbind "$java" opt/java/openjdk
cp -a /etc .
rm -f etc/resolv.conf
printf 'nameserver %s\nsearch %s\noptions ndots:5\n' "${address%.*}.2" "$search" >etc/resolv.conf
echo "127.0.0.1 localhost" >etc/hosts
mount -o remount,ro /mnt

chown "$user" "$volume"
mount --bind "$volume" data
mount -t tmpfs -o mode=1777 tmp tmp
mount -t tmpfs -o mode=1777 backups backups
exec chroot /mnt setpriv --reuid="${user%:*}" --regid="${user#*:}" --clear-groups \
  --bounding-set=-all --inh-caps=-all --no-new-privs "$@"
