# A first front cluster and a first pair. Put your names and addresses in; leave out the part that you do not need.
# All fields: docs/fields.md
version: 1

wlbs:
  web:
    vips: [192.0.2.100/24] # what the clients connect to; no machine has it yet
    hosts: # by their enrolment names, with the address that each machine has already
      web-1: { id: 1, dedicatedIp: 192.0.2.1/24 }
      web-2: { id: 2, dedicatedIp: 192.0.2.2/24 }
    rules:
      http: { ports: 80, protocol: tcp, affinity: none, probe: { http: { path: / } } }

mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1
    fencing: # how each node's power is switched off: here by its management board
      agent: fence_ipmilan
      # A program of root's (mode 700) on both nodes that prints the password.
      parameters: { lanplus: true, username: bulkhead, passwd_script: /etc/bulkhead/ipmi-password }
      nodes: { db-1: { ip: 192.0.2.211 }, db-2: { ip: 192.0.2.212 } }
    groups:
      intranet:
        resources:
          ip: { type: ipAddress, address: 192.0.2.50/24 } # moves with the service
          server: { type: genericService, unit: nginx, dependsOn: [ip] } # a unit that both nodes have, disabled
