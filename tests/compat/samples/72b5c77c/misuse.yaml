scenario: 1
name: misuse
cluster: {protocol: ./misuse.so, nodes: 1, app: register}
