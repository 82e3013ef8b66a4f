"""A second implementation of the first page of the single-leader specification, into which bugs.py inserts classic bugs."""
from typing import Any

Json = dict[str, Any]


def execute(store: dict[str, str], operation: Any) -> Any:
    """Applies an operation to the store, and returns its outcome."""
    match operation:
        case "Clear":
            store.clear()
        case {"Write": {"key": key, "value": value}}:
            store[key] = value
        case {"Delete": {"key": key}}:
            store.pop(key, None)
        case {"Take": {"key": key}}:
            return {"Found": store.pop(key, None)}
        case {"CompareAndSet": {"key": key, "expected": expected, "value": value}}:
            if swapped := store.get(key) == expected:
                store[key] = value
            return {"Swapped": swapped}
        case {"Add": {"key": key, "amount": amount}}:
            if not store.get(key, "0").removeprefix("-").isdigit():
                return {"Refused": "NotANumber"}
            if not -2**63 <= (total := int(store.get(key, "0")) + amount) < 2**63:
                return {"Refused": "OutOfRange"}
            store[key] = str(total)
            return {"Counted": total}
    return "Done"


class Raft:
    """One replica. It keeps a leader's and a candidate's state in plain fields, as many implementations do, so it has to reset them."""

    def __init__(self, case: Json) -> None:
        self.me, self.size, self.batch = case["me"], case["replicas"], int(case["settings"].get("batch", 64))
        self.others = [it for it in range(self.size) if it != self.me]

    def step(self, given: Json) -> Json:
        self.out: Json = {"send": [], "reply": [], "arm": []}
        match given["input"]:
            case "start" | "crash":
                self.start(given.get("disk"))
            case "request":
                self.on_request(given["from"], given["request"])
            case "message":
                (name, m), = given["message"].items()
                self.on_message(given["from"], name, m)
            case "timeout":
                self.on_timeout(given["timer"])
            case "sync" if self.role == "leader":
                self.synced = len(self.log)
                self.advance_commit()
        return self.out

    def persist(self, lazy: bool = False) -> None:
        self.out["disk"] = {"epoch": self.epoch, "vote": self.vote, "log": {"base": self.log_id(0), "entries": list(self.log)}}
        self.out["lazy"] = lazy and self.out.get("lazy", True)

    def send(self, receivers: list[int], name: str, **fields: Any) -> None:
        self.out["send"] += [{"to": to, "message": {name: {"epoch": self.epoch} | fields}} for to in receivers]

    def reply(self, client: int, request: int, outcome: Any, token: int, context: Any = None) -> None:
        self.out["reply"].append({"to": client, "reply": {"request": request, "outcome": outcome, "token": token, "context": context}})

    def arm(self, *timers: str) -> None:
        self.out["arm"] = sorted({*self.out["arm"], *timers})

    def epoch_at(self, position: int) -> int:
        return int(self.log[position - 1]["epoch"]) if position else 0

    def log_id(self, position: int) -> Json:
        return {"epoch": self.epoch_at(position), "position": position}

    def is_majority(self, count: int) -> bool:
        return bool(2 * count > self.size)

    def is_up_to_date(self, request: str, last: Json) -> bool:
        """The name of the request lets a bug affect only votes, or only pre-votes."""
        theirs, ours = (last["epoch"], last["position"]), (self.epoch_at(len(self.log)), len(self.log))
        return theirs >= ours

    def start(self, disk: Json | None) -> None:
        self.epoch: int = disk["epoch"] if disk else 1
        self.vote: int | None = disk["vote"] if disk else 0
        self.log: list[Json] = list(disk["log"]["entries"]) if disk else []
        self.leader: int | None = None
        self.role, self.contact = "follower", ""
        self.commit = self.synced = self.epoch_start = 0
        self.votes: set[int] = set()
        self.pre_votes: set[int] = set()
        self.heard: set[int] = set()
        self.pending: set[tuple[int, int, int]] = set()
        self.matched, self.next = dict.fromkeys(self.others, 0), dict.fromkeys(self.others, 1)
        if disk:
            return self.arm("Suspect")
        self.persist()
        return self.follow(0) if self.me else self.become_leader()

    def on_message(self, sender: int, name: str, m: Json) -> None:
        if m["epoch"] < self.epoch:
            return
        if m["epoch"] > self.epoch:
            self.epoch, self.vote, self.contact = m["epoch"], None, ""
            self.step_down()
            self.persist()
        match name:
            case "PreVote" if self.role != "leader" and self.contact != "heard" and self.is_up_to_date(name, m["last"]):
                self.send([sender], "PreVoted")
            case "PreVoted" if self.contact == "missed":
                self.count_pre_vote(sender)
            case "RequestVote" if self.vote in (None, sender) and self.is_up_to_date(name, m["last"]):
                self.vote = sender
                self.persist()
                self.send([sender], "Vote", granted=True, incarnation=m["incarnation"])
            case "Vote" if self.role == "candidate" and m["granted"]:
                self.count_vote(sender)
            case "Append" if self.role != "leader":
                self.on_append(sender, m)
            case "Appended" if self.role == "leader":
                self.heard.add(sender)
                self.on_appended(sender, m["position"])
            case "NotAppended" if self.role == "leader":
                self.heard.add(sender)
                if m["resume"] >= self.matched[sender]:
                    self.next[sender] = min(m["resume"], len(self.log)) + 1
                    self.replicate([sender])

    def on_timeout(self, timer: str) -> None:
        match timer, self.role:
            case "Suspect", "follower" | "candidate":
                self.role, self.contact = "follower", "missed"
                self.pre_votes = set()
                self.send(self.others, "PreVote", last=self.log_id(len(self.log)))
                self.arm(timer)
                self.count_pre_vote(self.me)
            case "Heartbeat", "leader":
                self.next = {it: self.matched[it] + 1 for it in self.others}
                self.replicate(self.others)
                self.arm(timer)
            case "CheckQuorum", "leader" if self.is_majority(len(self.heard) + 1):
                self.heard.clear()
                self.arm(timer)
            case "CheckQuorum", "leader":
                self.step_down()

    def step_down(self) -> None:
        self.role, self.leader = "follower", None if self.leader == self.me else self.leader
        self.arm("Suspect")

    def follow(self, leader: int) -> None:
        if self.role == "candidate":
            self.role, self.vote = "follower", leader
            self.persist()
        self.leader, self.contact = leader, "heard"
        self.arm("Suspect")

    def count_pre_vote(self, voter: int) -> None:
        self.pre_votes.add(voter)
        if self.is_majority(len(self.pre_votes)):
            self.epoch, self.vote, self.role, self.contact = self.epoch + 1, self.me, "candidate", ""
            self.votes = set()
            self.persist()
            self.send(self.others, "RequestVote", last=self.log_id(len(self.log)), incarnation=0)
            self.arm("Suspect")
            self.count_vote(self.me)

    def count_vote(self, voter: int) -> None:
        self.votes.add(voter)
        if self.is_majority(len(self.votes)):
            self.become_leader()
            self.epoch_start = len(self.log) + 1
            self.append("NewEpoch")

    def become_leader(self) -> None:
        self.role, self.leader, self.synced = "leader", self.me, len(self.log)
        self.matched = dict.fromkeys(self.others, 0)
        self.next = dict.fromkeys(self.others, len(self.log) + 1)
        self.heard = set()
        self.pending = set()
        self.arm("Heartbeat", "CheckQuorum")

    def latest_of(self, client: int) -> tuple[int, Any, int]:
        """The client's row in the client table: its latest request, with the outcome and the position."""
        store: dict[str, str] = {}
        updates = [(at, it["command"]["Update"]) for at, it in enumerate(self.log, 1) if it["command"] != "NewEpoch"]
        return {it["client"]: (it["request"], execute(store, it["operation"]), at) for at, it in updates}.get(client, (-1, None, 0))

    def on_request(self, client: int, request: Json) -> None:
        def refuse(why: Any, context: Any = None) -> None:
            self.reply(client, number, {"Refused": why}, request["token"], context)
        number, operation, terms = request["id"], request["operation"], request["terms"]
        latest, outcome, position = self.latest_of(client)
        if terms["read_quorum"] or terms["write_quorum"] or any((terms["context"] or {}).values()) or "Certify" in operation:
            refuse("Unsupported", terms["context"])
        elif self.role != "leader":
            refuse({"NotLeader": {"leader": self.leader}})
        elif number < latest:
            return
        elif number == latest and position <= self.commit:
            self.reply(client, number, outcome, position)
        elif number == latest:
            self.pending.add((position, client, number))
        elif "Edit" in operation:
            refuse("Unsupported")
        else:
            self.pending.add((len(self.log) + 1, client, number))
            self.append({"Update": {"client": client, "request": number, "operation": operation}})

    def append(self, command: Any) -> None:
        self.log.append({"epoch": self.epoch, "command": command})
        self.persist(lazy=True)
        if not self.out["lazy"]:
            self.synced = len(self.log)
        self.advance_commit()
        self.replicate(self.others)

    def replicate(self, followers: list[int]) -> None:
        for follower in followers:
            previous = self.next[follower] - 1
            entries = self.log[previous:previous + self.batch]
            self.send([follower], "Append", previous=self.log_id(previous), entries=entries, commit=self.commit, incarnation=0)
            self.next[follower] += len(entries)

    def on_append(self, leader: int, m: Json) -> None:
        self.follow(leader)
        previous, epoch = m["previous"]["position"], m["previous"]["epoch"]
        matches = previous <= len(self.log) and self.epoch_at(previous) == epoch
        if not matches:
            resume = max(at for at in range(min(previous, len(self.log) + 1)) if self.epoch_at(at) <= epoch)
            return self.send([leader], "NotAppended", resume=resume, incarnation=0)
        for at, entry in enumerate(m["entries"], previous):
            if at == len(self.log) or self.log[at]["epoch"] != entry["epoch"]:
                self.log[at:] = [entry]
                self.persist()
        end = previous + len(m["entries"])
        self.commit = max(self.commit, min(m["commit"], end))
        self.send([leader], "Appended", position=end, incarnation=0)

    def on_appended(self, follower: int, position: int) -> None:
        if position > self.matched[follower]:
            self.matched[follower] = position
            self.next[follower] = max(self.next[follower], position + 1)
            if self.next[follower] <= len(self.log):
                self.replicate([follower])
        self.advance_commit()

    def advance_commit(self) -> None:
        stored = sorted([self.synced, *self.matched.values()])[(self.size - 1) // 2]
        if stored >= self.epoch_start:
            self.commit = max(self.commit, stored)
        for position, client, number in [it for it in self.pending if it[0] <= self.commit]:
            self.pending.remove((position, client, number))
            latest, outcome, token = self.latest_of(client)
            if latest == number:
                self.reply(client, number, outcome, token)
