"""A stack with a bucket and a writing client, for the benchmarks of snapshots."""

import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from ports import reserved

HOST, PORT = os.environ["CLUSTER_SERVER"].removeprefix("https://").split(":")
KEYS = {"AWS_ACCESS_KEY_ID": "bench", "AWS_SECRET_ACCESS_KEY": "a-secret-of-the-bench"}
ALLOWED = ["--auto-approve", "--allow-downtime", "--allow-rollback", "--allow-data-loss", "all"]


@dataclass
class Figures:
    seconds: float
    up: int = 0
    down: int = 0
    gap: float = 0
    memory: int = 0
    disk: int = 0
    answer: str = ""


def in_background(work: Callable[..., None], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def run(*command: object) -> str:
    ended = subprocess.run([str(word) for word in command], capture_output=True, text=True)
    if ended.returncode != 0:
        sys.exit(f"{command} failed:\n{ended.stderr}")
    return ended.stdout


@contextmanager
def running(*command: object) -> Iterator["subprocess.Popen[str]"]:
    words = [str(word) for word in command]
    with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


class Proxy:
    """Counts the bytes to the API server, and from it."""

    def __init__(self) -> None:
        self.listener = socket.create_server((HOST, 0))
        self.passed = [0, 0]
        in_background(self.accept)

    def accept(self) -> None:
        while True:
            client, _ = self.listener.accept()
            server = socket.create_connection((HOST, int(PORT)))
            in_background(self.copy, client, server, 0)
            in_background(self.copy, server, client, 1)

    def copy(self, source: socket.socket, target: socket.socket, direction: int) -> None:
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with suppress(OSError):
            while piece := source.recv(1 << 18):
                self.passed[direction] += len(piece)
                target.sendall(piece)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


class Writer:
    """Writes to each member ten times a second, and keeps the longest time without any answer."""

    def __init__(self, pods: "subprocess.Popen[str]", certificates: Path) -> None:
        self.context = ssl.create_default_context(cafile=certificates / "ca.crt")
        self.context.check_hostname = False
        self.context.load_cert_chain(certificates / "tls.crt", certificates / "tls.key")
        self.pods, self.last, self.gap = pods, time.monotonic(), 0.0
        self.addresses: dict[int, str] = {}
        in_background(self.follow)
        for ordinal in range(3):
            in_background(self.write, ordinal)

    def follow(self) -> None:
        for line in self.pods.stdout or []:
            name, _, address = line.strip().partition(" ")
            if name.removeprefix("bench-").isdigit():
                self.addresses[int(name.removeprefix("bench-"))] = address

    def write(self, ordinal: int) -> None:
        while self.pods.poll() is None:
            address = self.addresses.get(ordinal, "")
            with suppress(OSError, http.client.HTTPException):
                member = http.client.HTTPSConnection(address, 2379, timeout=1, context=self.context)
                while address and address == self.addresses[ordinal]:
                    member.request("POST", "/v3/kv/put", '{"key": "YQ==", "value": "YQ=="}')
                    if b'"revision"' in member.getresponse().read():
                        self.gap, self.last = max(self.gap, time.monotonic() - self.last), time.monotonic()
                    time.sleep(0.1)
            time.sleep(0.1)


class Stack:
    """One stack in a namespace of its own."""

    def __init__(self, binary: str, folder: Path, proxy: Proxy, bucket: str) -> None:
        self.binary, self.folder, self.proxy, self.bucket = binary, folder, proxy, bucket
        self.namespace, self.file = f"bench-{os.getpid()}-{folder.name}", folder / "stack.toml"
        self.writer: Writer | None = None
        config = json.loads(run("kubectl", "config", "view", "--raw", "-o", "json"))
        config["clusters"][0]["cluster"]["server"] = f"https://{HOST}:{proxy.listener.getsockname()[1]}"
        (folder / "kubeconfig").write_text(json.dumps(config))

    def write(self, cluster: str = "", backup: str = "") -> None:
        image = os.environ.get("TOOL_IMAGE") or "etcdctl-stack:" + run(self.binary, "--version").split()[1]
        self.file.write_text(
            f'[stack]\nname = "bench"\nnamespace = "{self.namespace}"\n[cluster]\n{cluster}\n'
            f'[backup]\nbucket = "s3://backups"\nendpoint = "{self.bucket}"\nimage = "{image}"\nsecret = "bucket"\n{backup}'
        )

    def create(self, cluster: str, ending: ExitStack) -> None:
        """Applies the stack, and copies its admin certificate into the folder."""
        ending.callback(run, "kubectl", "delete", "namespace", self.namespace, "--ignore-not-found", "--timeout=600s")
        self.write(cluster)
        self.kubectl("create", "namespace", self.namespace)
        self.kubectl("create", "secret", "generic", "bucket", *[f"--from-literal={name}={key}" for name, key in KEYS.items()])
        self.apply()
        copy = 'cp "$ETCDCTL_CACERT" "$1/ca.crt" && cp "$ETCDCTL_CERT" "$1/tls.crt" && cp "$ETCDCTL_KEY" "$1/tls.key"'
        self.tool("connect", "--", "sh", "-c", copy, "sh", self.folder)

    def start_writer(self, ending: ExitStack) -> Writer:
        addresses = '-o=jsonpath={.metadata.name} {.status.podIP}{"\\n"}'
        self.writer = Writer(ending.enter_context(running("kubectl", "-n", self.namespace, "get", "pods", "-w", addresses)), self.folder)
        return self.writer

    def kubectl(self, *words: str) -> str:
        return run("kubectl", "-n", self.namespace, *words)

    def tool(self, command: str, *rest: object) -> Figures:
        # What came before must not keep the disk busy.
        os.sync()
        self.proxy.passed = [0, 0]
        if self.writer:
            self.writer.gap, self.writer.last = 0, time.monotonic()
        variables = os.environ | KEYS | {"KUBECONFIG": str(self.folder / "kubeconfig"), "XDG_STATE_HOME": str(self.folder)}
        words = [self.binary, command, str(self.file), *map(str, rest)]
        with open(self.folder / "answer", "w+") as answer, open(self.folder / "log", "w+") as log:
            began, memory, disk = time.monotonic(), 0, 0
            process = subprocess.Popen(words, env=variables, stdin=subprocess.DEVNULL, stdout=answer, stderr=log)
            while process.poll() is None:
                memory, disk = max(memory, peak_memory(process.pid)), max(disk, disk_of_pods() if command == "drill" else 0)
                time.sleep(0.05)
            seconds = time.monotonic() - began
        said = (self.folder / "log").read_text()
        if os.environ.get("VERBOSE"):
            print(said, file=sys.stderr)
        if process.returncode != 0 or "through this machine" in said or "uploaded from this machine" in said:
            sys.exit(f"{words} failed:\n{(self.folder / 'answer').read_text()}{said}")
        gap = max(self.writer.gap, time.monotonic() - self.writer.last) if self.writer else 0
        return Figures(seconds, *self.proxy.passed, gap, memory, disk, (self.folder / "answer").read_text().strip())

    def apply(self, *flags: object) -> Figures:
        return self.tool("apply", *ALLOWED, *flags)


def peak_memory(process: int) -> int:
    with suppress(OSError, IndexError):
        return int(Path(f"/proc/{process}/status").read_text().split("VmHWM:")[1].split()[0]) << 10
    return 0


def disk_of_pods() -> int:
    """What the folders for snapshots take on the nodes, which are on this machine."""
    used = 0
    for folder in Path(os.environ["KUBECONFIG"]).parent.glob("node*/kubelet/pods/*/volumes/*empty-dir/incoming"):
        with suppress(OSError):
            used += sum(file.stat().st_blocks * 512 for file in folder.rglob("*"))
    return used


def start_bucket(folder: Path, ending: ExitStack) -> str:
    """Starts an S3 server with the bucket `backups`, and returns its URL."""
    address = f"{HOST}:{reserved(HOST)}"
    (folder / "buckets/backups").mkdir(parents=True)
    keys = ["--access", KEYS["AWS_ACCESS_KEY_ID"], "--secret", KEYS["AWS_SECRET_ACCESS_KEY"], "--quiet"]
    ending.enter_context(running(os.environ["CLUSTER_S3"], "--port", address, *keys, "posix", folder / "buckets"))
    return f"http://{address}"
