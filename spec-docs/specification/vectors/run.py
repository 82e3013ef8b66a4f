"""Runs the cases of one section against a replica: run.py FILE SECTION COMMAND..."""
import json
import sys
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from subprocess import PIPE, Popen
from typing import Any

Json = dict[str, Any]
Replica = Callable[[Json], Json]
OUTPUTS = {"disk", "unsynced", "send", "reply", "arm", "eager", "rules"}


def read(path: str, section: str) -> list[list[Json]]:
    with open(path, encoding="utf-8") as file:
        texts = ("\n" + file.read()).split('\n{"case"')[1:]
    cases = [[json.loads(line) for line in ('{"case"' + text).strip().split("\n")] for text in texts]
    return [lines for lines in cases if lines[0]["section"] == section]


@contextmanager
def process(case: Json) -> Iterator[Replica]:
    with Popen(sys.argv[3:], stdin=PIPE, stdout=PIPE, text=True) as child:
        def answer(given: Json) -> Json:
            assert child.stdout
            print(json.dumps(given), file=child.stdin, flush=True)
            return dict(json.loads(child.stdout.readline() or '{"send": ["no answer"]}'))
        print(json.dumps(case), file=child.stdin)
        yield answer


def unordered(effects: Json) -> Json:
    return {name: sorted(json.dumps(it, sort_keys=True) for it in effects.get(name, [])) for name in ("send", "reply", "arm")}


def difference(replica: Replica, steps: tuple[Json, ...], eager: bool) -> tuple[int, str] | None:
    disk: Json = {}  # the expected durable state
    written, synced = disk, disk  # the replica's last write, and its last synced write
    copies = [disk]  # what had to be synced before each step
    for number, step in enumerate(steps):
        given = {name: step[name] for name in step.keys() - OUTPUTS} | {"step": number}
        copies.append(copies[-1])
        if step["input"] in ("crash", "restore"):
            written = given["disk"] = copies[step.get("copy", number - 1) + 1]
        if step["input"] in ("sync", "crash", "restore"):
            synced = copies[-1] = written
        done, expected = replica(given), step.get("eager", step) if eager else step
        disk, written = disk | expected.get("disk", {}), done.get("disk", written)
        if "disk" in done and not done.get("lazy"):
            synced = written
        wanted = unordered(expected) | disk
        if eager or not step.get("unsynced"):
            wanted["unsynced"], copies[-1] = False, written
        found = steps[0]["disk"] | written | unordered(done) | {"unsynced": written != synced}
        for name in (name for name in wanted if wanted[name] != found.get(name)):
            return number, f"rules {step.get('rules')}: {name} is {found.get(name)}, not {wanted[name]}"
    return None


def failure(start: Callable[[Json], AbstractContextManager[Replica]], case: Json, *steps: Json) -> str | None:
    differences = []
    for eager in (False, True) if any("eager" in step for step in steps) else (False,):
        with start(case) as replica:
            if not (found := difference(replica, steps, eager)):
                return None
            differences.append(found)
    number, text = max(differences, key=lambda it: it[0])
    return f"case {case['case']}, step {number}, {text}"


if __name__ == "__main__":
    results = [failure(process, *lines) for lines in read(sys.argv[1], sys.argv[2])]
    print(*filter(None, results), f"{results.count(None)} of {len(results)} cases passed", sep="\n")
    sys.exit(any(results) or not results)
