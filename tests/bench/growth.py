"""Times a command, and prints how its cost grows from one input size to the next."""

import os
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

AIM = 15


@dataclass
class Cost:
    seconds: float
    cpu_seconds: float
    mebibytes: float
    requests: int = 0


def measure(command: list[str], variables: dict[str, str] | None = None, exit_code: int = 0) -> Cost:
    """Runs the command in the current directory, and leaves its output in the files `stdout` and `stderr`."""
    # A child of Python would inherit Python's peak memory, so GNU time starts the command.
    timed = ["time", "--quiet", "--output=memory", "--format=%M", *command]
    with open("stdout", "w") as stdout, open("stderr", "w") as stderr:
        began = time.monotonic()
        process = subprocess.Popen(timed, env=variables, stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr)
        _, status, usage = os.wait4(process.pid, 0)
        seconds = time.monotonic() - began
    process.returncode = os.waitstatus_to_exitcode(status)
    # A command that fails early would look fast.
    if process.returncode != exit_code:
        output = Path("stdout").read_text()[-1500:] + Path("stderr").read_text()[-1500:]
        sys.exit(f"{' '.join(command)[:200]} exited with {process.returncode}:\n{output}")
    return Cost(seconds, usage.ru_utime + usage.ru_stime, int(Path("memory").read_text()) / 1024)


def cheapest(costs: list[Cost]) -> Cost:
    """Returns the run with the least CPU time, which other processes have disturbed least."""
    return min(costs, key=lambda cost: cost.cpu_seconds)


def print_heading(title: str, sizes: tuple[int, ...]) -> None:
    print(f"\n{title}: {', '.join(f'{size:,}' for size in sizes)}", flush=True)


def print_growth(command: str, costs: list[Cost], with_wall_time: bool = False) -> None:
    """Prints each cost at the smallest size, and the factor by which it grows with each larger size."""
    columns = [
        ("{:6.0f} ms CPU", [cost.cpu_seconds * 1000 for cost in costs]),
        ("{:4.0f} MiB", [cost.mebibytes for cost in costs]),
    ]
    if with_wall_time:
        columns.append(("{:6.2f} s", [cost.seconds for cost in costs]))
    if all(cost.requests for cost in costs):
        columns.append(("{:4.0f} requests", [cost.requests for cost in costs]))
    line = f"  {command:54}"
    worst = 0.0
    for unit, values in columns:
        factors = [larger / smaller for smaller, larger in zip(values, values[1:])]
        worst = max([worst, *factors])
        line += "  " + unit.format(values[0]) + "".join(f" {factor:5.1f}×" for factor in factors)
    print(line + (f"  MORE THAN {AIM}×" if worst > AIM else ""), flush=True)
