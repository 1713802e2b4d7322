# Leases and locks with fencing tokens. As a frame for fuzzing, it leaves the faults to the fuzzer.
#   ordeal fuzz servers/zookeeper-locks
scenario: 1
name: zookeeper-locks
shows: On three unmodified ZooKeeper servers, sessions last for their TTL and then end, and fencing tokens increase.

server:
  name: zookeeper
  install: apt-get install zookeeper default-jre-headless
  # Starting a JVM is most of a run's cost. On the boot class path, ZooKeeper's classes load
  # without verification, and without a search through Jetty's and Netty's archives.
  command: >-
    java -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xbootclasspath/a:{{jars}} {{flags}}
    -Dzookeeper.jmx.log4j.disable=true org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg
  files:
    data/myid: "{{id}}\n"
    zoo.cfg: |
      dataDir={{dir}}/data
      clientPort={{ports.client}}
      {{peers}}
      tickTime=200
      initLimit=10
      syncLimit=5
      # By default, an election waits up to 5 s for a connection and 60 s between retries.
      cnxTimeout=2000
      fastleader.maxNotificationInterval=2000
      # Small logs and frequent snapshots exercise recovery in short runs.
      preAllocSize=64
      snapCount=100
      snapshot.trust.empty=true
      admin.enableServer=false
      metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider
  # ZooKeeper does not sync its periodic snapshots, or its first one. If a power cut damages all of
  # them, it refuses to start. It recovers from the log with `snapshot.trust.empty`, but only if each
  # damaged snapshot lacks its end. With `file_system: journaled`, Ordeal finds the other case.
  file_system: ordered
  vars:
    peers: {each: "server.{{id}}={{address}}:2888:3888", join: "\n"}
    flags: []
    lib: /usr/share/java
    jars: "{{lib}}/zookeeper.jar:{{lib}}/zookeeper-jute.jar:{{lib}}/slf4j-api.jar:\
      {{lib}}/slf4j-simple.jar:{{lib}}/metrics-core.jar:{{lib}}/snappy-java.jar:\
      {{lib}}/commons-io.jar:{{lib}}/netty-handler.jar"
  ports: {client: 2181}
  ready: "Peer state changed: [a-z]+ - broadcast"
  roles:
    leader: "Peer state changed: leading - broadcast"
    candidate: "Peer state changed: looking"
    follower: "Peer state changed: following"
  client: {type: zookeeper}
  workload: locks
  timeout: 4s
  shortest_timeout: 1s
  cost: {boot: 800ms}

cluster: {nodes: 3}
# Each client renews its lock several times within a TTL of 2 or 3 s.
workload:
  clients: 6
  rate: 20/s
  arrival: poisson
  mix: {acquire: 20%, renew: 50%, release: 5%, read: 25%}
run: {duration: 15s}
