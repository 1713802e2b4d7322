scenario: 1
name: sql-script
server: {command: mariadbd, client: mysql}
cluster: {nodes: 1}
workload:
  script:
    - {at: 1s, client: c1, asks: n1, to: pause 2ms + get k0 + append k1 = 1 + pause 1500us}
run: {duration: 5s}
