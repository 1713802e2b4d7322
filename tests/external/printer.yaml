# Pass the ending with --exec. PYTHONPATH must have the SDK.
scenario: 1
name: printer
directory: .
cluster: {exec: python3 -B printer.py no-op, nodes: 1, app: decree}
workload: {clients: 1, keys: 1}
run: {duration: 100ms, seeds: 1}
plots: []
