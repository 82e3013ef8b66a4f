"""Runs the manual's first cluster on three hosts, and then under the faults that operators meet.

Usage: hosts.py FOLDER_OF_BINARIES [PART_OF_A_CASE_NAME]

Each host is a network namespace with no way out, and has its own /etc/hosts and /var/lib. All
processes are in a PID namespace that ends with this script.
"""

import os
import re
import subprocess
import sys
import tempfile
import textwrap
import time
from collections.abc import Callable, Iterable
from pathlib import Path

MANUAL = (Path(__file__).parent.parent / "spec-docs/guide/first-cluster.md").read_text()
STEPS = MANUAL[MANUAL.index("## Three machines"):]
CLUSTER, USERS = map(textwrap.dedent, re.findall(r"```toml\n(.*?) *```", STEPS, re.S)[:2])
PREPARE, START, CHECK = re.findall(r"```console\n(.*?) *```", STEPS, re.S)[:3]
PROTOCOLS = ["single-leader", "multi-leader/convergent", "leaderless"]
HOSTS = range(3)
ISOLATE = ["unshare", "--map-root-user", "--net", "--mount-proc", "--pid", "--kill-child"]


def commands(block: str) -> list[tuple[str, str]]:
    """The commands of a block in the manual, each with the output that it shows."""
    return [(command, shown.strip('"\n ')) for command, shown in re.findall(r"\$ (.*)\n([^$]*)", block)]


def shell(command: str) -> None:
    subprocess.run(command, shell=True, check=True)


def await_text(wanted: str, look: Callable[[], str]) -> None:
    deadline = time.monotonic() + 60
    while wanted not in (found := look()):
        assert time.monotonic() < deadline, f"expected {wanted[:80]!r}, found {found[-500:]!r}"
        time.sleep(0.1)


class Cluster:
    """Host 0 has the addresses 10.0.0.1, 10.0.0.11 and fd00::1, and the others follow."""

    def __init__(self, protocol: str) -> None:
        self.protocol = protocol
        self.file = CLUSTER.replace("single-leader", protocol)
        self.addresses = [f"10.0.0.{host + 1}" for host in HOSTS]
        self.processes: list[subprocess.Popen[bytes]] = []
        Path("nsswitch").write_text("hosts: files\n")
        shell("ip link add switch up type bridge")
        for host in HOSTS:
            self.resolve(host, {})
            holder = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
            assert holder.stdout and holder.stdout.readline()
            self.processes.append(holder)
            shell(f"ip link add port{host} up master switch type veth peer name eth0 netns {holder.pid}")
            self.must(host, f"""
                mount -t tmpfs none /var/lib; mount --bind hosts{host} /etc/hosts; mount --bind nsswitch /etc/nsswitch.conf
                ip address add 10.0.0.{host + 1}/24 dev eth0; ip address add 10.0.0.{host + 11}/24 dev eth0
                ip address add fd00::{host + 1}/64 dev eth0 nodad; ip link set lo up; ip link set eth0 up""")

    def on(self, host: int, command: str) -> list[str]:
        return ["nsenter", "--target", str(self.processes[host].pid), "--net", "--mount", "--wd", "sh", "-ec", command]

    def output(self, host: int, command: str) -> str:
        return subprocess.run(self.on(host, command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60).stdout

    def must(self, host: int, command: str) -> None:
        subprocess.run(self.on(host, command), check=True, timeout=60)

    def says(self, host: int, command: str, wanted: str) -> None:
        await_text(wanted, lambda: self.output(host, command))

    def logs(self, host: int, wanted: str) -> None:
        await_text(wanted, Path(f"log{host}").read_text)

    def resolve(self, host: int, names: dict[str, str]) -> None:
        Path(f"hosts{host}").write_text("".join(f"{address} {name}\n" for name, address in names.items()))

    def rename(self, pattern: str) -> None:
        self.file = re.sub(r"10\.0\.0\.(\d)", pattern, self.file)
        self.addresses = [re.sub(r"10\.0\.0\.(\d)", pattern, it).strip("[]") for it in self.addresses]

    def bind_everywhere(self) -> None:
        self.file = self.file.replace("[[replicas]]", '[[replicas]]\nbind = "0.0.0.0"')

    def close_port(self, port: int) -> None:
        for host in HOSTS:
            self.must(host, f"nft 'table inet f {{ chain i {{ type filter hook input priority 0; iif eth0 udp dport {port} drop; }}; }}'")

    def start(self, hosts: Iterable[int] = HOSTS) -> None:
        Path("shop.toml").write_text(self.file)
        Path("users.toml").write_text(USERS)
        for command, _ in commands(PREPARE):
            self.must(0, command)
        for host in hosts:
            Path(f"log{host}").touch()
            command = commands(START)[0][0].replace("--replica 0", f"--replica {host}")
            self.processes.append(subprocess.Popen(self.on(host, f"exec {command} 2>log{host}")))

    def redis(self, host: int) -> str:
        return f"redis-cli -h {self.addresses[host]} --user app --pass change-me"

    def serves(self) -> None:
        """Short and long values, at the first leader and at a follower, by both clients."""
        for host, other in [(0, 1), (1, 0)]:
            kv = "kv --cluster shop.toml" + ("" if self.protocol == "single-leader" else f" --replica {other}")
            for length in [10, 25_000]:
                key, value = f"{host}-{length}", "v" * length
                self.says(host, f"{kv} put kv{key} {value}; {kv} get kv{key}", value)
                self.says(other, f"{self.redis(host)} SET {key} {value}", "OK")
                self.says(host, f"{self.redis(other)} GET {key}", value)

    def stop(self) -> None:
        shell("".join(f"ip link delete port{host}; " for host in HOSTS) + "ip link delete switch")
        for process in self.processes:
            process.kill()
            process.wait()


def as_printed(cluster: Cluster) -> None:
    cluster.start()
    for host in HOSTS:
        cluster.says(host, f"curl -i http://{cluster.addresses[host]}:7002/readyz", "200 OK")
    for host in HOSTS:
        # Without a context, a second write at a convergent replica would make a sibling.
        for command, shown in commands(CHECK.replace("packet", f"packet{host}")):
            cluster.says(host, f"{command}; echo succeeded", f"{shown}\nsucceeded".strip())
    cluster.serves()


def host_is_off(cluster: Cluster) -> None:
    cluster.start()
    cluster.says(2, f"{cluster.redis(2)} SET k v", "OK")
    cluster.must(2, "ip link set eth0 down")
    for host in [0, 1]:
        # The datagrams for the dead host wait for ARP until the end, and fill the send buffer.
        cluster.must(host, "ip ntable change name arp_cache dev eth0 queue 9999 mcast_probes 999; ip neighbour flush to 10.0.0.3")
    cluster.says(0, f"{cluster.redis(0)} -r 600 SET k {'v' * 900}", "OK")
    cluster.serves()


def second_address(cluster: Cluster) -> None:
    cluster.rename(r"10.0.0.1\1")
    cluster.bind_everywhere()
    cluster.start()
    cluster.serves()


def small_mtu(cluster: Cluster) -> None:
    for host in HOSTS:
        cluster.must(host, "ip link set eth0 mtu 576")
    cluster.start()
    cluster.serves()


def ipv6(cluster: Cluster) -> None:
    cluster.rename(r"[fd00::\1]")
    cluster.start()
    cluster.serves()


def peers_port_is_closed(cluster: Cluster) -> None:
    cluster.close_port(7000)
    cluster.start()
    for host in HOSTS:
        cluster.logs(host, "UDP to the `peers` ports")


def client_port_is_closed(cluster: Cluster) -> None:
    cluster.close_port(7001)
    cluster.start()
    cluster.says(1, "kv --cluster shop.toml --replica 0 --deadline 300 get k", "UDP reaches their `client` ports")
    wanted = "UDP to the `client` ports" if cluster.protocol == "single-leader" else "OK\nOK"
    cluster.says(1, f"{cluster.redis(1)} SET k v 2>&-; {cluster.redis(2)} SET l {'v' * 25_000} 2>&-; cat log1 log2", wanted)


def access_is_not_configured(cluster: Cluster) -> None:
    cluster.file = re.sub(r"\[clients\].*?\n\n", "", cluster.file, flags=re.S)
    cluster.bind_everywhere()
    cluster.start()
    cluster.says(0, "kv --cluster shop.toml put k red; kv --cluster shop.toml get k", "red\n")
    cluster.says(1, "kv --cluster shop.toml --replica 0 --deadline 300 get k", "[clients]")
    cluster.says(1, "redis-cli -h 10.0.0.1 GET k", "[clients]")
    cluster.logs(0, "on another machine is ignored")


def name_is_unknown(cluster: Cluster) -> None:
    cluster.rename(r"n\1")
    for host in HOSTS:
        cluster.resolve(host, {"n1": "fd00::1", "n2": "fd00::2"})
    cluster.start([0, 1])
    cluster.serves()
    cluster.logs(0, "has no address")
    cluster.says(0, "curl http://n1:7002/metrics", "holdfast_datagrams_unsent_total 0\n")


def name_is_wrong(cluster: Cluster) -> None:
    cluster.rename(r"n\1")
    for host in HOSTS:
        cluster.resolve(host, {"n1": "10.0.0.1", "n2": "10.0.0.2", "n3": "10.0.0.99" if host < 2 else "127.0.1.1"})
    cluster.start()
    cluster.serves()
    cluster.logs(0, "address=10.0.0.99:7000")
    cluster.logs(2, "loopback")
    cluster.says(2, "node check-config shop.toml", "loopback")


CASES = [as_printed, host_is_off, second_address, small_mtu, ipv6, peers_port_is_closed, client_port_is_closed,
         access_is_not_configured, name_is_unknown, name_is_wrong]


def run(case: Callable[[Cluster], None], protocol: str) -> None:
    print(f"{case.__name__}: {protocol}", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        cluster = Cluster(protocol)
        try:
            case(cluster)
        except (AssertionError, subprocess.SubprocessError):
            shell("tail log*")
            raise
        finally:
            cluster.stop()


def main(binaries: str, selection: str = "") -> None:
    if os.getpid() != 1:
        probe = "ip link add type bridge && ip link add type veth && nft add table inet f"
        if subprocess.run([*ISOLATE, "sh", "-c", probe]).returncode != 0:
            print("SKIPPED: the tests on separate hosts need the right to make network namespaces")
            return
        os.execvpe("unshare", [*ISOLATE, sys.executable, *sys.argv], {"PATH": f"{Path(binaries).resolve()}:{os.environ['PATH']}"})
    for case in CASES:
        for protocol in PROTOCOLS if selection in case.__name__ else []:
            run(case, protocol)


if __name__ == "__main__":
    main(*sys.argv[1:])
