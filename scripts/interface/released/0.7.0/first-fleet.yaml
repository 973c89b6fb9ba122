# One front cluster and one pair. Fill in your names and addresses, and delete what you don't need.
# All fields: docs/reference/fields.md
version: 1

wlbs:
  web:
    vips: [192.0.2.100/24] # the address that clients connect to; it must be unused
    mode: direct # with unicast heartbeats, this needs no change to routers or switches
    heartbeatTransport: unicast
    heartbeat: virtual # on physical servers: metal
    hosts: # each host's enrolled name and its existing address
      web-1: { id: 1, dedicatedIp: 192.0.2.1/24 }
      web-2: { id: 2, dedicatedIp: 192.0.2.2/24 }
    rules:
      http: { ports: 80, protocol: tcp, affinity: none, probe: { http: { path: / } } }

mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1
    timing: virtual # on physical servers: metal; with live migration or snapshots: liveMigration
    # Only the group intranet needs fencing. If the pair runs just the database, delete both.
    fencing: # how to power off each node, here through its BMC; for virtual machines, see docs/guides/fencing.md
      agent: fence_ipmilan
      # passwd_script prints the password. Put it on both nodes, owned by root with mode 700.
      # After pcmk_reboot_timeout, the watchdog takes over from a BMC that doesn't respond.
      parameters: { lanplus: true, username: bulkhead, passwd_script: /etc/bulkhead/ipmi-password, pcmk_reboot_timeout: 10s }
      nodes: { db-1: { ip: 192.0.2.211 }, db-2: { ip: 192.0.2.212 } }
      watchdog: true # fences a node whose BMC or hypervisor has lost power too; needs /dev/watchdog
    groups:
      intranet:
        resources:
          ip: { type: ipAddress, address: 192.0.2.50/24 } # moves with the service
          server: { type: genericService, unit: nginx, dependsOn: [ip] } # installed and disabled on both nodes
      sql:
        resources:
          ip: { type: ipAddress, address: 192.0.2.51/24 } # always on the primary
          # Each node keeps a copy on its own disk, and the witness decides which one continues.
          db: { type: replicatedPostgresql, dependsOn: [ip], waitForFencing: false }
