"""A client program for reckon: python3 client.py MODE TARGETS ID. It uses etcd's JSON gateway."""
import base64, http.client, json, os, ssl, struct, sys, threading, time

mode, targets, me = sys.argv[1], sys.argv[2].split(","), sys.argv[3]
said = threading.Lock()


def hear():
    head = sys.stdin.buffer.read(4)
    if len(head) < 4:
        sys.exit("reckon is gone")
    return json.loads(sys.stdin.buffer.read(struct.unpack("<I", head)[0]))


def say(message):
    body = json.dumps(message).encode()
    with said:
        sys.stdout.buffer.write(struct.pack("<I", len(body)) + body)
        sys.stdout.buffer.flush()


def encoded(s):
    return base64.b64encode(s.encode()).decode()


if targets[0].startswith("https"):  # by the certificates that reckon names as etcdctl wants them
    trust = ssl.create_default_context(cafile=os.environ["ETCDCTL_CACERT"])
    trust.load_cert_chain(os.environ["ETCDCTL_CERT"], os.environ["ETCDCTL_KEY"])


def connect(target):
    scheme, host = target.split("://")
    if scheme == "http":
        return http.client.HTTPConnection(host, timeout=3)
    return http.client.HTTPSConnection(host, timeout=3, context=trust)


def ask(target, path, question):
    connection = connect(target)
    try:
        token = os.environ.get("ETCDCTL_AUTH_JWT_TOKEN")  # with --auth
        connection.request("POST", path, json.dumps(question), {"Authorization": token} if token else {})
        answer = connection.getresponse()
        body = answer.read().decode()
        if answer.status != 200:
            raise RuntimeError(body)
        return json.loads(body)
    finally:
        connection.close()


def perform(target, payload):
    """The value that a read answered, None where there is no such key or it is a write."""
    if payload["kind"] == "write":
        ask(target, "/v3/kv/put", {"key": encoded(payload["key"]), "value": encoded(payload["value"])})
        return None
    found = ask(target, "/v3/kv/range", {"key": encoded(payload["key"])}).get("kvs")
    return base64.b64decode(found[0]["value"]).decode() if found else None


def work(number, operation, due):
    payload, target = operation["payload"], targets[number % len(targets)]
    result = {"kind": "result", "op_kind": payload["kind"], "clientid": me, "result": "Success",
              "other": {"target": target, "expected_start": due}}
    result["t_submitted"] = time.time()
    try:
        if mode == "lies" and payload["kind"] == "write":  # it only reads: an answer that takes no time would be no answer
            perform(target, dict(payload, kind="read"))
            value = None
        else:
            value = perform(target, payload)
        if mode != "keeps" and payload["kind"] == "read":
            result["other"]["value"] = value
    except Exception as failure:
        result["result"] = repr(failure)
    result["t_result"] = time.time()
    if mode != "loses" or number != 5:
        say(result)


operations = []
while True:
    message = hear()
    if message["kind"] == "finalise":
        break
    if message["prereq"]:
        perform(targets[0], message["operation"]["payload"])
    else:
        operations.append(message["operation"])
say({"kind": "ready"})
while hear()["kind"] != "start":
    pass
begun = time.time()
workers = []
for number, operation in enumerate(operations):
    due = begun + operation["time"]
    time.sleep(max(0, due - time.time()))
    if number == 10 and mode == "dies":
        sys.exit(print("I give up", file=sys.stderr) or 7)
    if number == 10 and mode == "rubbish":
        print("hello there, I am no frame at all", flush=True)
    worker = threading.Thread(target=work, args=(number, operation, due), daemon=True)
    worker.start()
    workers.append(worker)
for worker in workers:
    worker.join()
say({"kind": "finished"})
