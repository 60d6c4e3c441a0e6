"""delay-packets.py MS ADDRESS...: delays the packets to these addresses until stdin closes. Not every kernel has netem."""
import collections, fcntl, os, select, socket, struct, subprocess, sys, time

TUNSETIFF, IFF_TUN_NO_PI = 0x400454CA, 0x1001
tun = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH", b"delay", IFF_TUN_NO_PI))
subprocess.check_call("ip link set delay txqueuelen 10000 up; sysctl -qw net.ipv4.conf.all.rp_filter=2", shell=True)
for address in sys.argv[2:]:
    subprocess.check_call(["ip", "route", "add", address, "dev", "delay"])
out = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
out.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
print("ready", flush=True)

queue = collections.deque()
while True:
    readable, _, _ = select.select([tun, 0], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)
    if 0 in readable:
        break
    if readable and (packet := os.read(tun, 65536))[0] >> 4 == 4:
        queue.append((time.monotonic() + float(sys.argv[1]) / 1e3, packet))
    while queue and queue[0][0] <= time.monotonic():
        _, packet = queue.popleft()
        out.sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))
