# The fleet file of `npm start -- --pairs one`. The lab applies it once, when the fleet is still empty.
version: 1
wlbs:
  web:
    vips: [10.77.0.100/24, "fd77::100/64"]
    mode: multicast
    heartbeat: default
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24 }
      web-3: { id: 3, interface: eth0, dedicatedIp: 10.77.0.3/24 }
    rules:
      http: { ports: 80, protocol: tcp, unit: nginx.service, affinity: none, probe: { http: { path: /healthz } }, uses: [data/sql] }
      admin: { ports: 8081, protocol: tcp, unit: nginx.service, mode: single, priorities: { web-1: 1, web-2: 2, web-3: 3 }, forwardLocal: true }
mscs:
  data:
    nodes: [db-1, db-2]
    networks:
      service: { subnet: 10.77.0.0/24, role: both }
      heartbeat: { subnet: 10.78.0.0/24, role: internal }
    witness: witness-1
    fencing:
      agent: fence_bulkhead_lab
      nodes:
        db-1: { plug: db-1 }
        db-2: { plug: db-2 }
    groups:
      sql:
        preferredOwners: [db-1, db-2]
        # The default of 10 failovers in six hours is too low for a lab, where faults are injected all the time.
        failover: { threshold: 100 }
        resources:
          disk: { type: filesystem, device: /dev/disk/by-id/bulkhead-lab-sql, mount: /srv/sql, fs: ext4, quickMount: true }
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db: { type: postgresql, dataDir: /srv/sql/data, dependsOn: [disk, ip] }
      queue:
        preferredOwners: [db-2, db-1]
        failover: { threshold: 100 }
        resources:
          disk: { type: filesystem, device: /dev/disk/by-id/bulkhead-lab-queue, mount: /srv/queue, fs: ext4, quickMount: true }
          ip: { type: ipAddress, address: 10.77.0.51/24 }
          broker:
            { type: messageQueue, broker: mosquitto, dataDir: /srv/queue/data, port: 1883, dependsOn: [disk, ip] }
