scenario: 1
name: clears-vote
shows: A broken step does not fail a strict run, unless the protocol opts in.
cluster: {exec: python3 -B clears_vote.py, nodes: 1, app: register}
workload: {clients: 2, rate: 50/s, arrival: poisson, keys: 1}
run: {duration: 1s, strict: true, seeds: 1}
