"""Whether the machine is large enough."""

import os
import shutil
from typing import NamedTuple


class Size(NamedTuple):
    cores: int
    memory_gb: float
    disk_gb: float

    def __str__(self) -> str:
        cores = "1 core" if self.cores == 1 else f"{self.cores} cores"
        return f"{cores}, {self.memory_gb:.0f} GB of memory, {self.disk_gb:.0f} GB of disk"

    def lacks(self, wanted: "Size") -> list[str]:
        # Kernel and file system keep a few per cent for themselves.
        parts = zip(("cores", "memory", "disk"), self, wanted, strict=True)
        return [name for name, has, wants in parts if has < wants * 0.9]


MINIMUM = Size(4, 8, 100)
RECOMMENDED = Size(8, 16, 200)


def measure() -> Size:
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return Size(os.cpu_count() or 1, memory / 2**30, shutil.disk_usage("/").total / 2**30)


def describe(size: Size) -> list[str]:
    if lacking := size.lacks(MINIMUM):
        verdict = f"WARNING: below the minimum in {', '.join(lacking)}. Enlarge it for production."
    else:
        verdict = f"This machine has the {'minimum' if size.lacks(RECOMMENDED) else 'recommended'} size."
    return [f"This machine  {size}", f"Minimum       {MINIMUM}", f"Recommended   {RECOMMENDED}", verdict]
