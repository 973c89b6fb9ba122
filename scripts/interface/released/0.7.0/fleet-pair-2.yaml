  # The second pair, for `npm start -- --pairs two`. It is like the first one and shares its witness.
  archive:
    nodes: [db-3, db-4]
    networks:
      service: { subnet: 10.77.0.0/24, role: both }
      heartbeat: { subnet: 10.78.0.0/24, role: internal }
    witness: witness-1
    fencing:
      agent: fence_bulkhead_lab
      nodes:
        db-3: { plug: db-3 }
        db-4: { plug: db-4 }
    groups:
      sql-2:
        preferredOwners: [db-3, db-4]
        failover: { threshold: 100 }
        resources:
          disk: { type: filesystem, device: /dev/disk/by-id/bulkhead-lab-sql-2, mount: /srv/sql-2, fs: ext4, quickMount: true }
          ip: { type: ipAddress, address: 10.77.0.52/24 }
          db: { type: postgresql, dataDir: /srv/sql-2/data, dependsOn: [disk, ip] }
