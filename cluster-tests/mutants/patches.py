"""Applies and maintains the patches with the planted bugs. Run it through ops/dev/mutants.

A patch is a diff without line numbers: `--- FILE`, and then hunks that start with `@@ FUNCTION`. A hunk applies only if
its lines occur exactly once in the functions of that name in that file. `patch` and `git apply` would take the nearest
of several matches, in any function. Nothing here needs Git, so it also works in a source archive.
"""

import difflib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

PATCHES = Path("cluster-tests/mutants/patches")
SWITCH = Path("cluster-tests/mutants/src/lib.rs")
TREE = Path("target/mutants/tree")
EDIT = Path("target/mutants/edit")
# The source that EDIT was made from, so that later changes to the working tree do not end up in the patches.
BASE = Path("target/mutants/base")
CONFLICTS = EDIT / "CONFLICTS"
# Lines on each side of a change. With more, unrelated edits would need a refresh more often.
CONTEXT = 2
FUNCTION = re.compile(r"\s*(?:pub\S* )?(?:const |async )*(fn \w+)")


@dataclass
class Hunk:
    file: Path
    function: str
    before: list[str]
    removed: list[str]
    added: list[str]
    after: list[str]

    def __str__(self) -> str:
        parts = zip(" -+ ", (self.before, self.removed, self.added, self.after), strict=True)
        return f"@@ {self.function}\n" + text_of([(sign + line).rstrip() for sign, lines in parts for line in lines])

    def places(self, lines: list[str], any_function: bool = False) -> list[int]:
        """The indexes of the lines at which the change could start."""
        wanted = self.before + self.removed + self.after
        starts = (at for at, line in enumerate(lines) if line == wanted[0] and lines[at : at + len(wanted)] == wanted)
        found = (at + len(self.before) for at in starts)
        return [at for at in found if any_function or function_at(lines, at) == self.function]


def check() -> list[Hunk]:
    hunks = load()
    stale = [f"  {hunk.file}: {hunk.function}" for hunk in hunks if not applies(hunk)]
    if stale:
        sys.exit(f"Planted bugs no longer apply in:\n{text_of(stale)}Run ops/dev/mutants --refresh.")
    require_all_bugs(hunks)
    return hunks


def apply() -> None:
    copy(TREE, patched(check()))


def refresh() -> None:
    hunks, conflicts = relocate_all()
    if conflicts:
        start_editing(hunks, conflicts)
        sys.exit(1)
    store(hunks)
    check()


def edit() -> None:
    start_editing(*relocate_all())


def save() -> None:
    if not EDIT.exists():
        sys.exit("There is nothing to save. Start with ops/dev/mutants --edit.")
    if CONFLICTS.exists():
        sys.exit(f"Plant the bugs in {CONFLICTS} by hand, and then delete that file.")
    sources = [file for file in files(BASE) if file.suffix == ".rs"]
    if sources != [file for file in files(EDIT) if file.suffix == ".rs"]:
        sys.exit(f"A patch cannot add or remove a file. Undo that in {EDIT}.")
    store([hunk for file in sources for hunk in differences(file)])
    shutil.rmtree(EDIT)
    shutil.rmtree(BASE)
    check()


def applies(hunk: Hunk) -> bool:
    return hunk.file.exists() and len(hunk.places(lines_of(hunk.file))) == 1


def require_all_bugs(hunks: list[Hunk]) -> None:
    variants = SWITCH.read_text().split("pub enum Mutant {")[1].split("\n}")[0]
    declared = set(re.findall(r"^ +(\w+),$", variants, re.MULTILINE))
    planted = {name for hunk in hunks for name in re.findall(r"Mutant::([A-Z][a-z]\w*)", text_of(hunk.added))}
    problems = [f"{name} is planted nowhere." for name in sorted(declared - planted)]
    problems += [f"{name} is not declared in {SWITCH}." for name in sorted(planted - declared)]
    if problems:
        sys.exit("\n".join(problems))


def patched(hunks: list[Hunk]) -> dict[Path, str]:
    """The new text of each file that changes, including the manifests of the crates that now need the switch."""
    texts = {}
    for file in {hunk.file for hunk in hunks}:
        lines = lines_of(file)
        placed = [(hunk.places(lines)[0], hunk) for hunk in hunks if hunk.file == file]
        for at, hunk in reversed(sorted(placed, key=lambda it: it[0])):
            lines[at : at + len(hunk.removed)] = hunk.added
        texts[file] = text_of(lines)
        manifest = crate_of(file) / "Cargo.toml"
        if "quorate-mutants" not in manifest.read_text():
            texts[manifest] = manifest.read_text() + "\n[dependencies.quorate-mutants]\nworkspace = true\n"
    return texts


def copy(folder: Path, texts: dict[Path, str]) -> None:
    """Copies the working tree with these changes. It writes only what differs, because cargo compares file times."""
    wanted = files(Path())
    for file in set(files(folder)) - set(wanted):
        (folder / file).unlink()
    for file in wanted:
        content, to = texts[file].encode() if file in texts else file.read_bytes(), folder / file
        if not to.exists() or to.read_bytes() != content:
            to.parent.mkdir(parents=True, exist_ok=True)
            to.write_bytes(content)
            shutil.copymode(file, to)
    # Cargo would take the empty folder of a removed crate for a member of the workspace.
    subprocess.run(["find", folder, "-type", "d", "-empty", "-delete"], check=True)


def relocate_all() -> tuple[list[Hunk], list[Hunk]]:
    """The hunks at their present places, and those that have no clear place."""
    sources = {file: lines_of(file) for file in files(Path()) if file.suffix == ".rs"}
    hunks, conflicts = [], []
    for hunk in load():
        if applies(hunk):
            hunks.append(hunk)
        elif len(found := candidates(hunk, sources)) == 1:
            file, at = found.pop()
            hunks.append(hunk_at(file, sources[file], at, at + len(hunk.removed), hunk.added))
            print(f"Review the new place of this hunk from {hunk.file}:\n--- {file}\n{hunks[-1]}")
        else:
            conflicts.append(hunk)
    return hunks, conflicts


def candidates(hunk: Hunk, sources: dict[Path, list[str]]) -> set[tuple[Path, int]]:
    """Where a hunk may belong after an edit beside it, a move to another file, or the renaming of its function."""
    near = [hunk.file] if hunk.file in sources else list(sources)
    sides = [replace(hunk, before=[]), replace(hunk, after=[])]
    # Brackets and empty lines do not identify a place.
    sides = [side for side in sides if re.search(r"\w", text_of(side.before + side.removed + side.after))]
    found = {(file, at) for file in sources for at in hunk.places(sources[file])}
    found |= {(file, at) for file in near for side in sides for at in side.places(sources[file])}
    if found or hunk.file not in sources:
        return found
    return {(hunk.file, at) for side in sides for at in side.places(sources[hunk.file], any_function=True)}


def start_editing(hunks: list[Hunk], conflicts: list[Hunk]) -> None:
    if EDIT.exists():
        sys.exit(f"{EDIT} may have unsaved changes. Run ops/dev/mutants --save, or delete that folder.")
    copy(BASE, {})
    copy(EDIT, patched(hunks))
    print(f"Edit the Rust files in {EDIT}, and then run ops/dev/mutants --save.")
    if conflicts:
        CONFLICTS.write_text(patch_of(conflicts))
        print(f"The hunks in {CONFLICTS} have no clear place. Plant them by hand, and delete that file.")


def differences(file: Path) -> Iterator[Hunk]:
    old, new = lines_of(BASE / file), lines_of(EDIT / file)
    if old != new:
        for kind, start, end, new_start, new_end in difflib.SequenceMatcher(None, old, new, False).get_opcodes():
            if kind != "equal":
                # An inserted block should end with its own bracket, and not start with that of the previous block.
                is_early = kind == "insert" and new[new_start].strip() == "}" and old[end : end + 1] == [new[new_start]]
                shift = int(is_early)
                yield hunk_at(file, old, start + shift, end + shift, new[new_start + shift : new_end + shift])


def hunk_at(file: Path, lines: list[str], start: int, end: int, added: list[str], context: int = CONTEXT) -> Hunk:
    """A hunk with enough context to be unique in its file."""
    before, after = lines[max(0, start - context) : start], lines[end : end + context]
    hunk = Hunk(file, function_at(lines, start), before, lines[start:end], added, after)
    is_unique = hunk.places(lines, any_function=True) == [start]
    return hunk if is_unique else hunk_at(file, lines, start, end, added, context + 1)


def function_at(lines: list[str], at: int) -> str:
    """The last function that starts before this line."""
    return next((found[1] for line in reversed(lines[:at]) if (found := FUNCTION.match(line))), "top")


def load() -> list[Hunk]:
    hunks = []
    for patch in sorted(PATCHES.glob("*.patch")):
        text, own = patch.read_text(), []
        for section in ("\n" + text.removesuffix("\n")).split("\n--- ")[1:]:
            file, *parts = section.split("\n@@ ")
            own += [parse(Path(file), part) for part in parts]
        if patch_of(own) != text:
            sys.exit(f"{patch} is malformed. Restore it, and change it with ops/dev/mutants --edit.")
        hunks += own
    return hunks


def parse(file: Path, text: str) -> Hunk:
    function, *lines = text.split("\n")
    hunk = Hunk(file, function, [], [], [], [])
    for line in lines:
        context = hunk.after if hunk.removed or hunk.added else hunk.before
        {"-": hunk.removed, "+": hunk.added}.get(line[:1], context).append(line[1:])
    return hunk


def store(hunks: list[Hunk]) -> None:
    """Writes one patch for each crate."""
    require_all_bugs(hunks)
    crates: dict[str, list[Hunk]] = {}
    for hunk in hunks:
        crates.setdefault(crate_of(hunk.file).name, []).append(hunk)
    for patch in PATCHES.glob("*.patch"):
        patch.unlink()
    for crate, own in crates.items():
        (PATCHES / f"{crate}.patch").write_text(patch_of(own))


def patch_of(hunks: list[Hunk]) -> str:
    changed = sorted({hunk.file for hunk in hunks})
    return "".join(f"--- {file}\n" + "".join(str(hunk) for hunk in hunks if hunk.file == file) for file in changed)


def crate_of(file: Path) -> Path:
    return next(folder for folder in file.parents if (folder / "Cargo.toml").exists())


def files(top: Path) -> list[Path]:
    lister = top / "ops/dev/files"
    return [Path(name) for name in subprocess.check_output([lister], text=True).splitlines()] if lister.exists() else []


def lines_of(file: Path) -> list[str]:
    return file.read_text().removesuffix("\n").split("\n")


def text_of(lines: list[str]) -> str:
    return "".join(line + "\n" for line in lines)


if __name__ == "__main__":
    {"check": check, "apply": apply, "refresh": refresh, "edit": edit, "save": save}[sys.argv[1]]()
