#!/bin/sh
# Creates a pod network: a bridge with the host at address 1 and a DNS server at address 2. The network
# disappears when this process exits.
#
#   unshare --net network.sh OUTSIDE SUBNET RECORDS
#
# OUTSIDE: a process in the host's network namespace. SUBNET: a prefix such as "10.1.2.". RECORDS: a directory of files
# in /etc/hosts format, which the DNS server loads as soon as they appear.
set -eu
outside=$1 subnet=$2 records=$3

ip link set lo up
ip link add cluster type bridge
ip address add "${subnet}2/24" dev cluster
ip link set cluster up
ip link add outside type veth peer name "muster-$outside" netns "$outside"
ip link set outside master cluster up
nsenter --net --target "$outside" sh -ec "
  ip address add ${subnet}1/24 dev muster-$outside
  ip link set muster-$outside up"
exec dnsmasq --keep-in-foreground --conf-file=/dev/null --user=root --pid-file= --log-facility=- \
  --interface=cluster --bind-interfaces --no-resolv --no-hosts --hostsdir="$records" --local=/cluster.local/
