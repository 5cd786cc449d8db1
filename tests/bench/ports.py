"""Ports for the servers that benchmarks start. tests/bucket/port.rs explains why they stay bound."""

import socket


def reserved(host: str) -> int:
    """A port that nobody else gets until this program ends."""
    held = socket.socket()
    held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    held.bind((host, 0))
    port = int(held.getsockname()[1])
    held.detach()
    return port
