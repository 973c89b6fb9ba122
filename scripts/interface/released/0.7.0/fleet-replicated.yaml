    # The groups of the first pair, for `npm start -- --pairs replicated`.
    groups:
      sql:
        preferredOwners: [db-1, db-2]
        failover: { threshold: 100 }
        resources:
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db: { type: replicatedPostgresql, dependsOn: [ip], waitForFencing: false }
