#!/usr/bin/python3
"""Run etcdctl elect, and listen on port 8080 from when it announces its victory until it exits."""
import socket
import subprocess
import sys
import threading


def accept_forever():
    server = socket.create_server(("127.0.0.1", 8080))
    while True:
        server.accept()[0].close()


candidate = subprocess.Popen(["etcdctl", "elect", "study", sys.argv[1]], stdout=subprocess.PIPE)
if candidate.stdout.readline():
    threading.Thread(target=accept_forever, daemon=True).start()
sys.exit(candidate.wait())
