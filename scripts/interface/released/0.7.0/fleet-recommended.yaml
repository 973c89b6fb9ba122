# The recommended site, as bulkhead init writes it. The lab applies it once, when the fleet is still empty.
version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    mode: direct
    heartbeatTransport: unicast
    heartbeat: virtual
    hosts:
      web-1: { id: 1, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, dedicatedIp: 10.77.0.2/24 }
      web-3: { id: 3, dedicatedIp: 10.77.0.3/24 }
    rules:
      site:
        ports: 80
        protocol: tcp
        affinity: none
        unit: nginx.service
        reloadOnDrain: true
        probe:
          http: { path: /healthz, host: shop.example.org, status: 200-299, periodMs: 1500, timeoutMs: 3000 }
        outsideCheck:
          http: { path: /healthz, host: shop.example.org, status: 200-299 }
        # Added after init: the site needs the database, and its queries wait in PgBouncer while that moves.
        uses: [data/sql]
        pgbouncer: true
mscs:
  data:
    nodes: [db-1, db-2]
    timing: virtual
    networks:
      service: { subnet: 10.77.0.0/24 }
      heartbeat: { subnet: 10.78.0.0/24 }
    witness: witness-1
    groups:
      sql:
        # Added after init: the default of 10 failovers in six hours is too low for a lab.
        failover: { threshold: 100 }
        resources:
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db: { type: replicatedPostgresql, dependsOn: [ip], waitForFencing: false }
        backup: { machine: witness-1, encryptionKey: "${secret:backup-key-sql}" }
