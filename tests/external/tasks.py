"""A node that fails in the ways that the feature `tasks` affects. It never responds to a client.

    tasks.py FAILURE EVENT [FEATURE]
"""

import json
import os
import sys

failure, trigger, *features = sys.argv[1:]
HELLO = {"version": 1, "name": "tasks", "timeout": 10**8, "sdk": "go", "features": features}
FAILURES = {
    "none": lambda: [],
    "panic": lambda: [{"do": "panic", "text": "planted", "function": "main.apply"}],
    "exit": lambda: sys.exit(7),
    "bytes": lambda: [{"do": "note", "text": "x" * (17 << 20)}],
    "effects": lambda: [{"do": "note", "text": "x"}] * 20000,
    "differs": lambda: [{"do": "put", "key": os.getpid()}],
}

with open(3) as events, open(4, "w") as replies:
    for event in map(json.loads, events):
        if event["event"] == "hello":
            reply = HELLO
        elif event["event"] == trigger:
            reply = FAILURES[failure]()
        elif event["event"] == "inspect":
            reply = [{"do": "inspect", "text": f"2 goroutines:\n  main.wait{event['node']}\n"}]
        else:
            reply = []
        print(json.dumps(reply), file=replies, flush=True)
