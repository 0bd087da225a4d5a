"""Prints the IP traffic class of the first RoCE v2 packet of a reliable connection from each of two senders.

Usage: traffic-class.py INTERFACE. Prints "ready" once it captures, then a line "SENDER CLASS" for each sender.
"""
import socket
import sys

ALL_PROTOCOLS = 3
ETHERNET_BYTES = 14
UDP_BYTES = 8
IPV4 = b"\x08\x00"
ROCE_PORT = (4791).to_bytes(2, "big")
# Higher opcodes belong to other transports, such as the connection manager's datagrams.
RELIABLE_OPCODES = range(0x20)

capture = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
capture.bind((sys.argv[1], ALL_PROTOCOLS))
capture.settimeout(30)
print("ready", flush=True)

classes = {}
while len(classes) < 2:
    frame = capture.recv(128)
    ip = frame[ETHERNET_BYTES:]
    if frame[12:14] != IPV4 or ip[9] != socket.IPPROTO_UDP:
        continue
    udp = ip[4 * (ip[0] & 0xF):]
    if udp[2:4] == ROCE_PORT and udp[UDP_BYTES] in RELIABLE_OPCODES:
        classes.setdefault(socket.inet_ntoa(ip[12:16]), ip[1])
for sender in sorted(classes):
    print(sender, classes[sender])
