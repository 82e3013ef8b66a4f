"""Tests that the vectors of the first page pass the safe variants of raft.py, and fail each of its classic bugs."""
import sys
from contextlib import nullcontext
from pathlib import Path
from runpy import run_path
from typing import Any

HERE = Path(__file__).resolve().parent
VECTORS = HERE.parents[2] / "spec-docs/specification/vectors"
RUNNER = run_path(str(VECTORS / "run.py"))
CASES = RUNNER["read"](VECTORS / "single-leader.jsonl", "First page")
MESSAGES = ["PreVote", "PreVoted", "RequestVote", "Vote", "Append", "Appended", "NotAppended"]

# An edit replaces a text that occurs once in raft.py. In the replacement, `&` stands for that text.
Edit = tuple[str, str]

LAZY, EAGER = "a leader that syncs lazily", "a leader that syncs at once"
SAFE: dict[str, list[Edit]] = {
    LAZY: [],
    EAGER: [("lazy=True", "")],
    "a leader that syncs at once, but counts its copy late": [("return self.out", '& | {"lazy": False}')],
}

COMPARISONS = {
    "only the last epoch": "theirs[0] >= ours[0]",
    "only the length": "theirs[1] >= ours[1]",
    "the length first": "theirs[::-1] >= ours[::-1]",
    "the length even after a later epoch": "& and theirs[1] >= ours[1]",
    "with the committed log": "theirs >= (self.epoch_at(self.commit), self.commit)",
    "nothing": "True",
}

BUGS: dict[str, Edit] = {
    **{f"a {it} compares {what}": ("theirs >= ours", f'({wrong}) if request == "{it}" else &')
       for what, wrong in COMPARISONS.items() for it in ("PreVote", "RequestVote")},
    "a replica votes twice": ("self.vote in (None, sender)", "True"),
    "a vote is not repeated": ("(None, sender)", "(None,)"),
    "a restart loses the vote": ('disk["vote"]', "None"),
    "following clears the vote": ('leader, "heard"', "&; self.vote = None"),
    "stepping down clears the vote": ("else self.leader", "&; self.vote = None; self.persist()"),
    "a timeout clears the vote": ("self.pre_votes = set()", "&; self.vote = None"),
    "a refused vote counts": (' and m["granted"]', ""),
    "a duplicate vote counts": ("self.votes.add(voter)", "self.votes.add(len(self.votes))"),
    "a late vote elects a follower": ('self.role == "candidate" and', 'self.role != "leader" and'),
    "a late vote elects the leader again": ('self.role == "candidate" and', 'self.role != "follower" and'),
    "votes survive an election": ("self.votes = set()", "pass"),
    "pre-votes survive a timeout": ("self.pre_votes = set()", "pass"),
    "half of the members elect": ("self.is_majority(len(self.votes))", "2 * len(self.votes) >= self.size"),
    "half of the members commit": ("(self.size - 1) // 2", "self.size // 2"),
    "heartbeats skip the log check": ("if not matches", '& and m["entries"]'),
    "heartbeats check only the length": ("self.epoch_at(previous) == epoch", '(& or not m["entries"])'),
    "the log check accepts an earlier epoch": ("(previous) == epoch", "(previous) <= epoch"),
    "the log check accepts a later epoch": ("(previous) == epoch", "(previous) >= epoch"),
    "a conflict keeps the suffix": ("self.log[at:]", "self.log[at:at + 1]"),
    "only a later epoch is a conflict": ('!= entry["epoch"]', '< entry["epoch"]'),
    "only the first entry can conflict": ('!= entry["epoch"]', "& and at == previous"),
    "a delayed append truncates the log": ("at == len(self.log)", "True"),
    "a heartbeat truncates the log": ('previous + len(m["entries"])', '&; self.log = self.log if m["entries"] else self.log[:end]'),
    "a follower acknowledges its whole log": ("position=end", "position=len(self.log)"),
    "a follower acknowledges before its sync": ("[entry]\n                self.persist(", "&True"),
    "a follower commits unconfirmed entries": ('m["commit"], end', 'm["commit"], len(self.log)'),
    "a heartbeat commits unconfirmed entries": ('m["commit"], end', '& if m["entries"] else len(self.log)'),
    "a rejected append commits": ("resume = max", 'self.commit = max(self.commit, min(m["commit"], len(self.log))); &'),
    "a follower's commit index falls": ("max(self.commit, min", "max(0, min"),
    "a restart commits the log": ("self.epoch_start = 0", "&; self.commit = len(self.log)"),
    "`matched` survives a re-election": ("self.matched = dict.fromkeys(self.others, 0)", "pass"),
    "`next` survives a re-election": ("self.next = dict.fromkeys(self.others, len(self.log) + 1)", "pass"),
    "`heard` survives a re-election": ("self.heard = set()", "pass"),
    "`pending` survives a re-election": ("self.pending = set()", "pass"),
    "`epoch_start` survives a re-election": ("self.epoch_start = len", "self.epoch_start = self.epoch_start or len"),
    "a new leader assumes that logs match": ("self.heard = set()", "&; self.matched = dict.fromkeys(self.others, len(self.log))"),
    "a delayed acknowledgement lowers `matched`": ("position > self.matched", "position != self.matched"),
    "an acknowledgement covers all that was sent": ("[follower] = position", "[follower] = max(position, self.next[follower] - 1)"),
    "a rejection counts as an acknowledgement": ("self.replicate([sender])", '&; self.matched[sender] = m["resume"]'),
    "a leader commits an earlier epoch by counting": ("stored >= self.epoch_start", "True"),
    "a retry is answered before its commit": (" and position <= self.commit", ""),
    "a retry is appended again": ("elif number == latest:", "elif False:"),
    **{f"a stale {it} is handled": ('m["epoch"] < self.epoch', f'& and name != "{it}"') for it in MESSAGES},
    **{f"the later epoch of a {it} is ignored": ('m["epoch"] > self.epoch', f'& and name != "{it}"') for it in MESSAGES},
    **{f"a {it} ignores a later epoch": ('m["epoch"] > self.epoch', f'& and self.role != "{it}"') for it in ("candidate", "leader")},
}

# These are bugs only in a leader that syncs lazily.
LAZY_BUGS: dict[str, Edit] = {
    "a leader counts its unsynced copy": ("[self.synced,", "[len(self.log),"),
    "`synced` survives a re-election": ("self.me, len(self.log)", "self.me, max(self.synced, len(self.log))"),
}


def first_failure(edits: list[Edit]) -> str | None:
    source = (HERE / "raft.py").read_text(encoding="utf-8")
    for old, new in edits:
        assert source.count(old) == 1, f"raft.py must contain this text once: {old}"
        source = source.replace(old, new.replace("&", old))
    module: dict[str, Any] = {}
    exec(source, module)
    results = (RUNNER["failure"](lambda case: nullcontext(module["Raft"](case).step), *lines) for lines in CASES)
    return next(filter(None, results), None)


if __name__ == "__main__":
    problems = [f"{name} fails {failure}" for name, edits in SAFE.items() if (failure := first_failure(edits))]
    for name, bugs in (LAZY, BUGS | LAZY_BUGS), (EAGER, BUGS):
        problems += [f"with {name}, no case detects that {bug}" for bug, edit in bugs.items() if not first_failure([*SAFE[name], edit])]
    sys.exit("\n".join(problems) or 0)
