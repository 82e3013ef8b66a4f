"""compete.py PORT ...: clients compete for one lock through redis-py and Sentinel, until standard input is closed.

Each line of output is one hold of the lock: its beginning and end in microseconds, and its fencing token or 0.
"""

import random
import sys
import threading
import time

import redis

CLIENTS = 6
TTL_SECONDS = 1.0

NEXT_TOKEN = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('incr', KEYS[2]) end"


def compete(seed: int, ports: list[int], output: threading.Lock) -> None:
    chance = random.Random(seed)
    # Half of the clients outwait a pause of the leader, so they reach it again after it has been
    # replaced.
    timeout = 30 if seed % 2 else 0.5
    sentinel = redis.Sentinel([("127.0.0.1", port) for port in ports], sentinel_kwargs={"socket_timeout": 0.3})
    store = sentinel.master_for("mymaster", socket_timeout=timeout)
    next_token = store.register_script(NEXT_TOKEN)
    while True:
        time.sleep(chance.uniform(0, 0.02))
        lock = store.lock("lock", timeout=TTL_SECONDS)
        asked = time.monotonic()
        try:
            if not lock.acquire(blocking=False):
                continue
            began = time.monotonic()
            token = next_token(["lock", "fence"], [lock.local.token]) or 0
            time.sleep(chance.uniform(0.02, 0.1))
            # A client may rely on the lock until the TTL has passed since it asked, less a margin
            # for the rates of clocks.
            ended = min(time.monotonic(), asked + 0.98 * TTL_SECONDS)
            if began < ended:
                with output:
                    print(int(began * 1e6), int(ended * 1e6), token, flush=True)
            lock.release()
        except redis.RedisError:
            time.sleep(0.05)


def main() -> None:
    ports, output = [int(port) for port in sys.argv[1:]], threading.Lock()
    for seed in range(CLIENTS):
        threading.Thread(target=compete, args=(seed, ports, output), daemon=True).start()
    sys.stdin.read()
    # No client is in the middle of a line when the program ends.
    output.acquire()


main()
