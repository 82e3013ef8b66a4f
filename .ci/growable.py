"""growable.py RELEASED CURRENT: rejects a new public type that cannot get a field or variant without breaking programs.

Both arguments are folders with rustdoc's JSON, as .ci/semver writes them. Hidden items are no API, and are skipped.
"""

import json
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any


def is_closed(item: Any, index: Any) -> bool:
    """Whether programs can match all its variants, or construct it from its fields."""
    if item["visibility"] != "public" or "non_exhaustive" in item["attrs"]:
        return False
    if "struct" not in item["inner"]:
        return "enum" in item["inner"]
    kind = item["inner"]["struct"]["kind"]
    fields = [] if kind == "unit" else kind["tuple"] if "tuple" in kind else kind["plain"]["fields"]
    return all(index[str(field)]["visibility"] == "public" for field in fields)


def exported(item: Any, index: Any) -> Iterator[Any]:
    """The item, and all that programs can name through it."""
    if item is None or "doc(hidden)" in str(item["attrs"]):
        return
    yield item
    if "use" in item["inner"]:
        yield from exported(index.get(str(item["inner"]["use"]["id"])), index)
    for child in item["inner"].get("module", {}).get("items", []):
        if index[str(child)]["visibility"] == "public":
            yield from exported(index[str(child)], index)


def closed_types(folder: Path) -> Counter[str]:
    """Their names, without modules so that a type may move."""
    names: Counter[str] = Counter()
    for file in folder.glob("*.json"):
        package = json.loads(file.read_text())
        index = package["index"]
        items = {item["id"]: item for item in exported(index[str(package["root"])], index)}
        # A protocol re-exports the types of its theorems.
        names.update(f"{file.stem.removesuffix('_theorems')}::{item['name']}" for item in items.values() if is_closed(item, index))
    if not names:
        sys.exit(f"{folder} has no types: run .ci/semver first")
    return names


if __name__ == "__main__":
    released, current = (closed_types(Path(folder)) for folder in sys.argv[1:])
    new = sorted(current - released)
    for name in new:
        print(f"The new public type {name} cannot grow. Add #[non_exhaustive] or a private field, or make it private.")
    sys.exit(1 if new else 0)
