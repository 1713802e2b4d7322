"""A client program for Redis. It keeps one connection, and pads its values."""
import json
import socket
import sys

server, width = None, 0
for request in map(json.loads, sys.stdin):
    response = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
    if request["type"] == "init":
        width = response["value_size"] = request.get("value_size", 0)
    else:
        server = server or socket.create_connection(("127.0.0.1", int(sys.argv[1]))).makefile("rw")
        words = ["GET", str(request["key"])]
        if request["type"] == "write":
            words = ["SET", words[1], json.dumps(request["value"]).rjust(width)]
        server.write(f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words))
        server.flush()
        line = server.readline()
        if line[0] == "-":
            response.update(type="error", code=11, text=line, client_error="NOAUTH" in line)
            server = None
        elif line[0] == "$":
            response["value"] = None if line[1] == "-" else json.loads(server.readline())
    print(json.dumps(response), flush=True)
