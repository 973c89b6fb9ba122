/** The console's URLs of earlier releases, which bookmarks and sent notifications still use. */

const moved = new Map([
  ["/alerts", "/incidents"],
  ["/deployments", "/changes"],
  ["/failover", "/services/mscs"],
  ["/failover/adopt", "/services/mscs/adopt"],
  ["/failover/edit", "/services/mscs/edit"],
  ["/load-balancing", "/services/wlbs"],
  ["/load-balancing/edit", "/services/wlbs/edit"],
  ["/load-balancing/import", "/services/wlbs/import"],
  ["/new-service", "/services/new"],
  ["/nodes", "/machines"],
  ["/nodes/patch", "/changes"],
  ["/service", "/services"],
  ["/what-if", "/readiness/what-if"],
]);

/** Where the page is now, with the same query; null if it has not moved. */
export function movedUrl(url: string): string | null {
  const [path = ""] = url.split("?");
  const search = url.slice(path.length);
  const target = targetOf(path.replace(/(\/|\.html)$/, ""), new URLSearchParams(search));
  return target === undefined ? null : target + search;
}

function targetOf(path: string, query: URLSearchParams): string | undefined {
  if (path === "/readiness" && query.has("drill")) return "/changes";
  if (path === "/failover" && query.get("view") === "what-if") return "/readiness/what-if";
  if ((path === "/failover" || path === "/load-balancing") && !query.has("cluster")) return "/services";
  return moved.get(path);
}
