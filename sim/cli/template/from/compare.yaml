# `ordeal list keys faults` names the keys and faults, and `ordeal explain NAME` describes one.
scenario: 1
name: my-@NAME@
shows: A node crashes under load.
directory: .  # Paths start in the folder of this file.
cluster: @COPY@
network:
  default: {latency: "uniform(1ms, 5ms)"}
workload: {clients: 100, rate: @RATE@, keys: 16, timeout: @TIMEOUT@}
run: {duration: 3s, warmup: 1s, seeds: 1..3}
faults:
  - {at: 1500ms, crash: @VICTIM@, for: @DOWN@}
sweep:
  seeds: 1..20
  vary:
    system:
      @NAME@: {@ORIGINAL@}
      # Both systems get all other settings of this file. Put a new option of the variant here.
      my-@NAME@: {}
  plots:
    - availability vs time by system name=availability
    - cdf latency by system log=xy name=latency
    - bars outage vs system name=outage and diff outage by system
