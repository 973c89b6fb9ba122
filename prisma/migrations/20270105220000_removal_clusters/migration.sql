-- Up to version 0.4, a plan's report named the cluster of each removal only in its sentence. The plan's hash does not cover the removals.

UPDATE "Plan" SET "report" = jsonb_set("report", '{endings}', (
  SELECT jsonb_agg(jsonb_build_object('cluster', coalesce(substring(removal ->> 'text' FROM
    '^(?:WLBS cluster|pair|(?:host|virtual IP|node|group) \S+ (?:leaves WLBS cluster|leaves pair|of pair)|port rule \S+ of|resource \S+ of group \S+ in) ([^\s:]+)'
  ), '')) || removal ORDER BY place)
  FROM jsonb_array_elements("report" -> 'endings') WITH ORDINALITY AS removals(removal, place)
))
WHERE jsonb_typeof("report" -> 'endings') = 'array' AND jsonb_path_exists("report", '$.endings[*] ? (!exists(@.cluster))');
