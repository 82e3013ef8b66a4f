"""Runs the cases of one section against a replica: run.py FILE SECTION COMMAND..."""
import json
import sys
from subprocess import PIPE, Popen
from typing import Any

Json = dict[str, Any]
OUTPUTS = {"disk", "unsynced", "send", "reply", "arm", "rules"}


def unordered(effects: Json) -> Json:
    return {name: sorted(json.dumps(it, sort_keys=True) for it in effects.get(name, [])) for name in ("send", "reply", "arm")}


def failure(case: Json, *steps: Json) -> str | None:
    with Popen(sys.argv[3:], stdin=PIPE, stdout=PIPE, text=True) as replica:
        assert replica.stdin and replica.stdout
        print(json.dumps(case), file=replica.stdin)
        disk: Json = {}  # the expected durable state
        written, copies = disk, [disk]  # the replica's last write, and what was synced before each step
        for number, step in enumerate(steps):
            given = {name: step[name] for name in step.keys() - OUTPUTS} | {"step": number}
            if step["input"] in ("crash", "restore"):
                written = given["disk"] = copies[step.get("copy", number - 1) + 1]
            synced = written if step["input"] in ("sync", "crash", "restore") else copies[-1]
            print(json.dumps(given), file=replica.stdin, flush=True)
            done = json.loads(replica.stdout.readline() or '{"send": ["no answer"]}')
            disk, written = disk | step.get("disk", {}), done.get("disk", written)
            copies.append(written if "disk" in done and not done.get("lazy") else synced)
            wanted = unordered(step) | disk | {"unsynced": step.get("unsynced", False)}
            found = steps[0]["disk"] | written | unordered(done) | {"unsynced": written != copies[-1]}
            for name in (name for name in wanted if wanted[name] != found.get(name)):
                return f"case {case['case']}, step {number}, rules {step.get('rules')}: {name} is {found.get(name)}, not {wanted[name]}"
    return None


with open(sys.argv[1], encoding="utf-8") as file:
    texts = ("\n" + file.read()).split('\n{"case"')[1:]
cases = [[json.loads(line) for line in ('{"case"' + text).strip().split("\n")] for text in texts]
results = [failure(*lines) for lines in cases if lines[0]["section"] == sys.argv[2]]
print(*filter(None, results), f"{results.count(None)} of {len(results)} cases passed", sep="\n")
sys.exit(any(results) or not results)
