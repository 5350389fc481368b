"""A client for reckon: it carries operations out that come as JSON lines on standard input, and prints an answer for
each. Usage: client.py HOST:PORT,HOST:PORT,..."""
import http.client
import json
import queue
import sys
import threading
import urllib.parse

TARGETS = sys.argv[1].split(",")
THREADS = 64  # operations at once through each target: a silent one holds up no other

work = {target: queue.SimpleQueue() for target in TARGETS}
printing = threading.Lock()


def do(connection, request):
    """Returns the outcome, and the value of a read."""
    path = "/kv/" + urllib.parse.quote(request["key"], safe="")  # a key may have any letters
    try:
        if request["kind"] == "write":
            connection.request("PUT", path, request["value"])
        else:
            connection.request("GET", path)
        response = connection.getresponse()
        body = response.read().decode()
    except ConnectionRefusedError as e:
        return {"outcome": "failed", "error": str(e)}  # nobody heard of it
    except (OSError, http.client.HTTPException) as e:
        return {"outcome": "unknown", "error": repr(e)}
    if response.status == 200:
        return {"outcome": "ok", "value": body}
    if response.status == 404 and request["kind"] == "read":
        return {"outcome": "ok"}
    # The store says 503 where a request had no effect.
    return {"outcome": "failed" if response.status == 503 else "unknown", "error": f"{response.status} {body.strip()}"}


def worker(target):
    connection = http.client.HTTPConnection(target, timeout=4)  # before reckon gives up, to name the target
    while True:
        request = work[target].get()
        answer = do(connection, request)
        if answer["outcome"] != "ok":
            connection.close()  # the next request connects again
        answer.update(id=request["id"], target=target)
        with printing:
            print(json.dumps(answer), flush=True)


for target in TARGETS * THREADS:
    threading.Thread(target=worker, args=[target], daemon=True).start()
for line in sys.stdin:
    request = json.loads(line)
    work[TARGETS[request["id"] % len(TARGETS)]].put(request)
