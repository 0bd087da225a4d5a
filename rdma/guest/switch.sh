#!/usr/bin/env bash
# Runs in the guest. Connects three more RDMA devices to a switch, so that their packets cross links with an MTU and a queue.
# Device rxeN has the address 10.9.8.N on the interface cardN, whose cable ends at the switch's portN.
set -euo pipefail

[[ ${GUEST_OUT:-} == /run/guest ]] || { echo "$0 changes the network, so it runs only under rdma/guest/run.sh" >&2; exit 2; }

# Soft-RoCE ignores network namespaces, so all three addresses are local, and must still reach each other by cable.
echo 1 >/proc/sys/net/ipv4/conf/default/accept_local
echo 1 >/proc/sys/net/ipv4/conf/default/arp_ignore
echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
{
    echo 'link add switch up type bridge mcast_snooping 0'
    for n in 1 2 3; do
        echo "link add card$n up type veth peer name port$n"
        echo "link set port$n mtu 9000 master switch up"
        echo "address add 10.9.8.$n/24 dev card$n"
    done
} | ip -batch -
for n in 1 2 3; do
    rdma link add "rxe$n" type rxe netdev "card$n"
done
