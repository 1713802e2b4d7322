"""A durable one-node store. Without arguments it is correct; each argument is a defect."""
import json
import os
import select
import socket
import sys
import time
import zlib

BUG = set(sys.argv[1:])
S = {"rev": 1, "kv": {}, "log": [], "floor": 0, "locks": {}, "set": []}
restarted = os.path.exists("state")
if restarted:
    check, _, text = open("state", "rb").read().partition(b" ")
    if check != b"%d" % zlib.crc32(text):
        sys.exit("the state is damaged")
    S = json.loads(text)
    if "forget-values" in BUG:
        S["kv"] = {}
expiry = {k: time.monotonic() + h[1] / 1000 for k, h in S["locks"].items()}


def save():
    text = json.dumps(S).encode()
    with open("new", "wb") as f:
        f.write(b"%d %s" % (zlib.crc32(text), text))
        f.flush()
        os.fsync(f.fileno())
    os.rename("new", "state")
    d = os.open(".", os.O_RDONLY)
    os.fsync(d)
    os.close(d)


def error(code, text):
    return {"type": "error", "code": code, "text": text}


def change(pairs):
    pairs = [(k, v) for k, v in pairs if v is not None or str(k) in S["kv"]]
    if pairs:
        S["rev"] += 1
        S["kv"].update({str(k): [v, S["rev"]] for k, v in pairs if v is not None})
        for k in [k for k, v in pairs if v is None]:
            if "torn-batch" in BUG and len(pairs) > 1:
                save()
                print("saved half of a batch", flush=True)
            del S["kv"][str(k)]
        S["log"].append([[S["rev"], k, v] for k, v in pairs])
        save()
    return {"revision": S["rev"], "deleted": any(v is None for _, v in pairs)}


def lock(q):
    now, locks = time.monotonic(), S["locks"]
    for k in [k for k in locks if expiry[k] < now]:
        del locks[k]
        save()
    if q["type"] == "read":
        return {"holders": [locks.get(str(k), [None])[0] for k in range(q["locks"])]}
    k = str(q["lock"])
    if q["type"] == "acquire":
        if "stuck-lock" in BUG and restarted and k != "0":
            return error(14, "the lock is busy")
        if k not in locks:
            S["rev"] += 1
            locks[k], expiry[k] = [q["owner"], q["ttl"]], now + q["ttl"] / 1000
            save()
        return {"holder": locks[k][0], "token": S["rev"], "ttl": q["ttl"]}
    held = k in locks and locks[k][0] == q["owner"]
    if q["type"] == "renew" and held:
        expiry[k] = now + q["ttl"] / 1000
    if q["type"] == "release" and "refuse-release" in BUG:
        return {"held": False}
    if q["type"] == "release" and held:
        del locks[k]
        save()
    return {"held": held}


def poll(w):
    if w["after"] + 1 < S["floor"]:
        return {"notifications": [{"compacted": S["floor"]}]}
    new = [r for r in S["log"] if r[0][0] > w["after"] and "silent-watches" not in BUG]
    found = [[e for e in r if w["first"] <= e[1] <= w["last"]] for r in new]
    w["after"] = max(w["after"], S["rev"])
    return {"notifications": [{"events": r} for r in found if r]}


def txn(parts):
    if "abort-multi" in BUG and len({p[1] for p in parts}) > 1:
        return error(30, "prepared transactions are disabled")
    if "no-commit" in BUG:
        S["kv"] = {}
    for p in parts:
        if p[0] == "r":
            p[2] = S["kv"].get(str(p[1]))
        else:
            S["kv"][str(p[1])] = p[2] if p[0] == "w" else S["kv"].get(str(p[1]), []) + [p[2]]
    save()
    return {"txn": parts}


def serve(q, c):
    t = q["type"]
    if t == "init":
        c["workload"] = q.get("workload")
        return {}
    if "read-only-after-restart" in BUG and restarted and t != "read":
        return error(14, "read-only")
    if "unreadable-key" in BUG and restarted and t == "read" and q.get("key") == 1:
        return error(14, "the key is locked")
    if "bad-key" in BUG and restarted and q.get("key") == 1:
        return error(13, "checksum mismatch")
    if c["workload"] == "locks":
        return lock(q)
    if t == "txn":
        return txn(q["txn"])
    if t == "add":
        S["set"].append(q["element"])
        return save() or {}
    if c["workload"] == "g-set":
        return {"value": S["set"]}
    value, modified = S["kv"].get(str(q.get("key")), [None, 0])
    if t == "read":
        return {"value": value, "modified": modified, "revision": S["rev"]}
    if t == "cas":
        return change([(q["key"], q["to"])]) if value == q["from"] else error(22, "mismatch")
    if t == "compact":
        S["floor"] = max(S["floor"], q["revision"])
        return save() or {}
    if t == "watch":
        now = S["rev"] + 1000 * ("future-start" in BUG)
        c["watch"] = dict(q, after=now if q["after"] is None else q["after"])
        return {"revision": now}
    if t == "poll":
        return poll(c["watch"])
    return change(q.get("changes") or [(q["key"], q.get("value"))])


save()
listener = socket.create_server(("127.0.0.1", 7000))
peers = {}
while True:
    for s in select.select([listener, *peers], [], [])[0]:
        if s is listener:
            peers[s.accept()[0]] = {"input": b""}
            continue
        try:
            data, c = s.recv(65536), peers[s]
            c["input"] += data
            if data.endswith(b"\n"):
                q, c["input"] = json.loads(c["input"]), b""
                reply = {"type": q["type"] + "_ok", "in_reply_to": q["msg_id"], **serve(q, c)}
                s.sendall(json.dumps(reply).encode() + b"\n")
        except ConnectionError:
            data = b""
        if not data:
            del peers[s]
            s.close()
