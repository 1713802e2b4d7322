# The probes of 152 clients deadlock each other, and each deadlock takes a timeout to resolve.
scenario: 1
release: 1.10.0
name: contended-probes
cluster:
  protocol: twopc
  nodes: 4
  app: kv
  options:
    presumes: nothing
    guesses_after: 7
    timeout: 400ms..600ms
workload:
  clients: 152
  keys: 16
  mix: {get: 68%, put: 16%, cas: 16%}
  parts: 14
  script:
    - {at: 1ms, client: c143, asks: n1, to: get k6 + get k7 + put k8 + cas k0 + put k2 + put k1 + put k5 + get k13 + get k9 + get k15 + put k3 + get k10 + get k4}
run:
  duration: 1ms
  delay_after_heal: 140us
  seeds: 3988
expect:
  - safe
  - live
plots: []
