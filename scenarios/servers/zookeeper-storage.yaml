# A frame for fuzzing ZooKeeper's storage: snapshots, purges, and the three ways to synchronize a
# follower (DIFF, TRUNC and SNAP). With five nodes, two followers can lag while writes go on.
#   ordeal fuzz servers/zookeeper-storage
scenario: 1
name: zookeeper-storage
shows: Five unmodified ZooKeeper servers that often take snapshots stay linearizable, and agree on every key.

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
      snapCount={{snap_count}}
      # A restarted leader has only the transactions since its snapshot in memory. It sends older
      # ones from its log files, or a snapshot if those files exceed this fraction of its size.
      snapshotSizeFactor={{size_factor}}
      # Each boot purges old snapshots and logs.
      autopurge.purgeInterval={{purge}}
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
    snap_count: {n1: 40, default: 10}
    size_factor: {n2: 0.33, default: 1}
    purge: {n3: 0, default: 1}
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
  final_reads: every_node
  timeout: 4s
  shortest_timeout: 1s
  cost: {boot: 800ms}

cluster: {nodes: 5}
# With many keys, no later write hides a write that a node has missed.
workload: {clients: 8, arrival: poisson, rate: 8/s, keys: 40, random_server: true}
run: {duration: 15s}
