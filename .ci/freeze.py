"""Lets the nodes of a release write small data folders, which every later release has to open.

Usage: freeze.py FOLDER_OF_BINARIES NAME [CASE...]

It writes the folders to impl/tests/frozen/NAME.tar.gz, and the answers that they have to give to
NAME.toml. The answers are stated below, and the release itself has to give them after a restart.
A step that the release does not support is left out, and printed.
"""

import json
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import BinaryIO

FROZEN = Path(__file__).parent.parent / "impl/tests/frozen"
UNSUPPORTED = ("-ERR", "-NOTSUPPORTED", "-EXECABORT")
FIFTY_YEARS = 1_500_000_000

# Commands that change data, and the answers that show the change. One connection sends the
# commands between semicolons.
Step = tuple[str, dict[str, str]]

STRINGS: list[Step] = [
    ("SET plain old; SET plain one", {"GET plain": "one"}),
    ("SET deleted old; DEL deleted", {"GET deleted": "nil"}),
]
COUNTERS: list[Step] = [("INCRBY counter 7; DECRBY counter 2", {"GET counter": "5"})]
SWAPS: list[Step] = [("SETNX swapped first; SETNX swapped second", {"GET swapped": "first"})]
SIBLINGS: list[Step] = [("SIBLINGS both; SET both a; RESOLVE both b TOKEN", {"SIBLINGS both": "a b"})]
TYPES: list[Step] = [
    ("SADD set a b c; SREM set b", {"SMEMBERS set": "a c"}),
    ("kv edit text", {"kv get text": "llo world"}),
]
LOG: list[Step] = [
    ("SELECT 2; SET flushed old; FLUSHDB; SET kept new", {"SELECT 2; MGET flushed kept": "nil new"}),
    ("MULTI; SET left a; APPEND left b; SET right c; EXEC", {"MGET left right": "ab c"}),
    ("HSET hash f 1 g 2; ZADD ranks 2 b 1 a", {"HGET hash g": "2", "ZRANGE ranks 0 -1": "a b"}),
    (f"SET lease held EX {FIFTY_YEARS}", {"GET lease": "held", "TTL lease": f"{FIFTY_YEARS // 2}..{FIFTY_YEARS}"}),
    (f"SET dated held EXAT {3 * FIFTY_YEARS}", {"EXPIRETIME dated": f"{3 * FIFTY_YEARS}"}),
    ("SET lasting held EX 100; PERSIST lasting", {"TTL lasting": "-1"}),
    ("SET expired old PX 1", {"GET expired": "nil"}),
]


@dataclass
class Case:
    protocol: str
    steps: list[Step]
    policies: str = ""
    replicas: int = 3
    # What happens after the steps.
    then: Callable[["Cluster"], None] = lambda cluster: None


def read(stream: BinaryIO) -> list[str]:
    """One Redis response, with nested arrays flattened."""
    line = stream.readline().decode().rstrip()
    if line in ("$-1", "*-1"):
        return ["nil"]
    if line.startswith("$"):
        return [stream.read(int(line[1:]) + 2)[:-2].decode()]
    if line.startswith("*"):
        return [word for _ in range(int(line[1:])) for word in read(stream)]
    return [line.lstrip("+:")]


def await_that(what: str, condition: Callable[[], bool], pause: float = 0.05) -> None:
    deadline = time.monotonic() + 60
    while True:
        try:
            if condition():
                return
        except OSError:
            pass
        assert time.monotonic() < deadline, what
        time.sleep(pause)


def free_ports(count: int) -> list[int]:
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [it.getsockname()[1] for it in sockets]
    for it in sockets:
        it.close()
    return ports


@dataclass
class Cluster:
    binaries: Path
    folder: Path
    case: Case
    answers: dict[str, str] = field(default_factory=dict)
    nodes: dict[int, subprocess.Popen[bytes]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.file = self.folder / "cluster.toml"
        self.ports = [dict(zip(["peers", "client", "resp", "admin"], free_ports(4))) for _ in range(self.case.replicas)]
        text = f'name = "test"\nprotocol = "{self.case.protocol}"\nkey = "key"\n'
        text += f"[limits]\nlog = 65536\n[policies]\n{self.case.policies}\n"
        for replica, ports in enumerate(self.ports):
            text += f"[[replicas]]\nid = {replica}\n" + "".join(f'{name} = "127.0.0.1:{port}"\n' for name, port in ports.items())
        self.file.write_text(text)
        self.node("keygen", self.folder / "key")

    def data(self, replica: int) -> Path:
        return self.folder / f"replica-{replica}"

    def node(self, *words: str | Path) -> None:
        subprocess.run([self.binaries / "node", *words], check=True, stdout=subprocess.DEVNULL)

    def start(self, *replicas: int) -> None:
        for replica in replicas:
            words: list[str | Path] = ["--cluster", self.file, "--replica", str(replica), "--data", self.data(replica)]
            words += [] if self.data(replica).exists() else ["--new"]
            self.nodes[replica] = subprocess.Popen([self.binaries / "node", *words], env={"RUST_LOG": "off"})

    def stop(self, *replicas: int) -> None:
        """Replica 1 crashes, and the others stop cleanly."""
        for replica in replicas:
            node = self.nodes.pop(replica)
            node.kill() if replica == 1 else node.terminate()
            node.wait()

    def state(self, replica: int) -> dict[str, object]:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.ports[replica]['admin']}/state", timeout=10) as page:
            return dict(json.load(page))

    def ask(self, replica: int, commands: str) -> str:
        """The first error, or else the answer to the last command."""
        if commands.startswith("kv "):
            words: list[str | Path] = [self.binaries / "kv", "--cluster", self.file, "--deadline", "30000"]
            words += ["--replica", str(replica)] if "text" in commands else []
            edits = "append hello world\nerase 0 2\nsync\n"
            done = subprocess.run([*words, *commands.split()[1:]], input=edits, text=True, capture_output=True)
            return done.stdout.strip() if done.returncode == 0 else f"-ERR {done.stderr}"
        with socket.create_connection(("127.0.0.1", self.ports[replica]["resp"]), 10) as connection:
            stream, token = connection.makefile("rb"), ""
            for command in commands.split("; "):
                connection.sendall(f"{command.replace('TOKEN', token)}\r\n".encode())
                answer = read(stream)
                if answer and answer[0].startswith("-") and answer[0][1:2].isalpha():
                    return answer[0]
                if command.startswith("SIBLINGS"):
                    token, answer = answer[0], sorted(answer[1:])
            return " ".join(answer)

    def take(self, steps: list[Step], replica: int = 0) -> None:
        for commands, answers in steps:
            answer = self.ask(replica, commands)
            if answer.startswith(UNSUPPORTED):
                print(f"  left out: {commands}: {answer[:60]}")
            else:
                assert not answer.startswith("-"), f"{commands}: {answer}"
                self.answers |= answers

    def await_service(self) -> None:
        for replica in self.nodes:
            await_that("a write", lambda: self.ask(replica, "SET ready yes") == "OK")
        self.answers["GET ready"] = "yes"

    def await_answers(self) -> None:
        def fits(answer: str, expected: str) -> bool:
            least, is_range, most = expected.partition("..")
            return answer.isdigit() and int(least) <= int(answer) <= int(most) if is_range else answer == expected

        for replica in self.nodes:
            for commands, expected in self.answers.items():
                await_that(f"{commands} at replica {replica}", lambda: fits(self.ask(replica, commands), expected))


def with_snapshot(cluster: Cluster) -> None:
    """Overwrites a key until every replica has a snapshot and a short log, and takes the steps again for other keys."""
    def is_short(folder: Path) -> bool:
        return any(folder.glob("snapshot-*[0-9a-f]")) and sum(it.stat().st_size for it in folder.glob("log-*")) < 4_000

    def fill() -> bool:
        cluster.ask(0, f"SET filler {'x' * 500}")
        cluster.ask(0, "DEL filler")
        return all(is_short(cluster.data(it)) for it in cluster.nodes)

    await_that("snapshots", fill, pause=0)
    cluster.take([("DEL filler", {"GET filler": "nil"})])
    keys = "plain deleted counter swapped both set text flushed kept left right hash ranks lease dated lasting expired".split()

    def later(text: str) -> str:
        return "; ".join(" ".join(f"{word}2" if word in keys else word for word in it.split()) for it in text.split("; "))

    steps = [it for it in cluster.case.steps if "FLUSHDB" not in it[0]]
    cluster.take([(later(commands), {later(ask): it for ask, it in answers.items()}) for commands, answers in steps])


def with_unsent_write(cluster: Cluster) -> None:
    """Replica 2 has to get a write from the folders of the others. Its key's home is replica 0."""
    cluster.await_answers()
    cluster.stop(2)
    await_that("a write", lambda: cluster.ask(0, "SET missed late") == "OK")
    cluster.answers["GET missed"] = "late"


def with_other_members(cluster: Cluster) -> None:
    cluster.start(3)
    cluster.take([("kv join 3", {}), ("kv leave 2", {}), ("SET after changed", {"GET after": "changed"})])
    cluster.stop(2)
    shutil.rmtree(cluster.data(2))


def restore(cluster: Cluster) -> None:
    """Replica 2 returns to a backup that lacks a write."""
    cluster.node("backup", cluster.data(2), cluster.folder / "copy")
    cluster.take([("SET forgotten once", {"GET forgotten": "once"})])
    cluster.await_answers()
    cluster.stop(2)
    shutil.rmtree(cluster.data(2))
    (cluster.folder / "copy").rename(cluster.data(2))


def recovered(cluster: Cluster) -> None:
    restore(cluster)
    cluster.start(2)
    cluster.await_service()
    cluster.take([("SET plain two", {"GET plain": "two"})], 2)
    cluster.await_answers()


def recovering(cluster: Cluster) -> None:
    restore(cluster)
    cluster.stop(0, 1)
    cluster.start(2)
    await_that("a recovery", lambda: cluster.state(2)["in_doubt"] is True)


def backup(cluster: Cluster) -> None:
    """Only a backup of the leader remains. It has a TTL that ends while it is stored."""
    cluster.take([("SET short old EX 5", {"GET short": "nil"})])
    leader = next(it for it in cluster.nodes if cluster.state(it)["role"] == "leader")
    cluster.node("backup", cluster.data(leader), cluster.folder / "backup")
    time.sleep(6)


COMPACTED = "compact-after = 8\ncompact-keeping = 2"
# One replica keeps the folders with all kinds of data small.
PROTOCOLS = {
    "single-leader": Case("single-leader", STRINGS + COUNTERS + SWAPS + LOG, COMPACTED, 1, with_snapshot),
    "certification": Case("multi-leader/certification", STRINGS + COUNTERS + SWAPS + LOG, f"[policies.log]\n{COMPACTED}", 1, with_snapshot),
    "leaderless": Case("leaderless", STRINGS, "", 1, with_snapshot),
    "convergent": Case("multi-leader/convergent", STRINGS + COUNTERS + SIBLINGS + TYPES, "", 1, with_snapshot),
    "home-region": Case("multi-leader/home-region", STRINGS + COUNTERS + SWAPS, "", 1, with_snapshot),
    "locking": Case("multi-leader/locking", STRINGS + COUNTERS + SWAPS, "", 1, with_snapshot),
}
CASES = PROTOCOLS | {
    "backup": Case("single-leader", STRINGS + LOG, then=backup),
    "other-members": Case("single-leader", [], "members = [0, 1, 2]", 4, with_other_members),
    "siblings": Case("leaderless", STRINGS + SIBLINGS, 'versions = "siblings"', then=with_unsent_write),
    "paxos": Case("leaderless", STRINGS + SWAPS, 'agreement = "everything"'),
    "convergent-unsent": Case("multi-leader/convergent", COUNTERS, then=with_unsent_write),
    "home-region-unsent": Case("multi-leader/home-region", COUNTERS, then=with_unsent_write),
}
CASES |= {f"{name}-{then.__name__}": Case(it.protocol, [], then=then) for name, it in PROTOCOLS.items() for then in (recovered, recovering)}


def freeze(cluster: Cluster, to: Path) -> None:
    cluster.start(*range(min(cluster.case.replicas, 3)))
    cluster.await_service()
    cluster.take(cluster.case.steps)
    cluster.case.then(cluster)
    cluster.stop(*cluster.nodes)
    for folder in list(cluster.folder.glob("backup")) or cluster.folder.glob("replica-*"):
        shutil.copytree(folder, to / folder.name)
    cluster.start(*(it for it in range(cluster.case.replicas) if cluster.data(it).exists()))
    cluster.await_answers()


def main(binaries: str, name: str, *cases: str) -> None:
    text = ""
    with tempfile.TemporaryDirectory() as frozen:
        for title in cases or CASES:
            print(title)
            case = CASES[title]
            with tempfile.TemporaryDirectory() as folder:
                cluster = Cluster(Path(binaries).resolve(), Path(folder), case)
                try:
                    freeze(cluster, Path(frozen) / title)
                finally:
                    cluster.stop(*cluster.nodes)
            text += f'[{title}]\nprotocol = "{case.protocol}"\nreplicas = {case.replicas}\npolicies = {json.dumps(case.policies)}\n'
            text += f"[{title}.answers]\n" + "".join(f'"{ask}" = "{it}"\n' for ask, it in cluster.answers.items()) + "\n"
        FROZEN.mkdir(exist_ok=True)
        archive = ["tar", "--create", "--gzip", "--sort=name", "--owner=0", "--group=0", "--numeric-owner"]
        subprocess.run([*archive, "--file", FROZEN / f"{name}.tar.gz", "--directory", frozen, *(cases or CASES)], check=True)
    (FROZEN / f"{name}.toml").write_text(text.rstrip() + "\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
