"""Keeps the resident memory of a process below a limit, until the process ends. Arguments: PID LIMIT_KIB"""

import ctypes
import errno
import os
import random
import signal
import sys
import time

PROCESS_MADVISE, MADV_PAGEOUT = 440, 21
# The kernel evicts a huge page only as a whole.
CHUNK_BYTES = 2 << 20
# Short compared with a heartbeat.
PAUSE_S = 0.005

pid, limit_kib = map(int, sys.argv[1:])
syscall = ctypes.CDLL(None, use_errno=True).syscall


def resident_kib(*fields: str) -> int:
    with open(f"/proc/{pid}/status") as status:
        return sum(int(line.split()[1]) for line in status if line.startswith(fields))


def chunks_of_program() -> list[tuple[int, int]]:
    program = os.readlink(f"/proc/{pid}/exe")
    with open(f"/proc/{pid}/maps") as maps:
        ranges = [line.split()[0].split("-") for line in maps if line.rstrip().endswith(program)]
    spans = [(int(start, 16), int(end, 16)) for start, end in ranges]
    return [(at, min(CHUNK_BYTES, end - at)) for start, end in spans for at in range(start, end, CHUNK_BYTES)]


def page_out(process: int, chunk: tuple[int, int]) -> None:
    vector = (ctypes.c_size_t * 2)(*chunk)
    is_done = syscall(PROCESS_MADVISE, process, vector, ctypes.c_size_t(1), MADV_PAGEOUT, 0) >= 0
    # A process that has just started may replace its mappings.
    if not is_done and ctypes.get_errno() != errno.ENOMEM:
        raise OSError(ctypes.get_errno(), "process_madvise")


try:
    process = os.pidfd_open(pid)
    while True:
        if resident_kib("RssAnon:") > limit_kib:
            signal.pidfd_send_signal(process, signal.SIGKILL)
        chunks = chunks_of_program()
        random.shuffle(chunks)
        while chunks and resident_kib("RssAnon:", "RssFile:") > limit_kib:
            page_out(process, chunks.pop())
        time.sleep(PAUSE_S)
except (FileNotFoundError, ProcessLookupError):
    pass
