# PYTHONPATH must have the SDK.
scenario: 1
name: text-payload
directory: .
cluster: {exec: python3 -B text_payload.py, nodes: 2, app: register}
workload: {clients: 0}
run: {duration: 100ms}
expect: [safe]
