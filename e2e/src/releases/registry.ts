/** A container registry on the client's machine, with a small application that migrates with psql. */
import { sh } from "../patch/steps.ts";
import { onHosts } from "./site.ts";

export const registry = "10.77.0.200:5000";

/**
 * A node's /var is an overlay, which cannot hold Podman's overlays. A node may have no cgroup controllers, and may not raise its resource
 * limits, which crun always does. The registry has no certificate.
 */
const configure = `printf '[storage]\\ndriver = "overlay"\\ngraphroot = "/srv/containers"\\nrunroot = "/run/containers"\\n' >/etc/containers/storage.conf
printf '[containers]\\npids_limit = 0\\ndefault_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]\\n[engine]\\nruntime = "runc"\\n' >/etc/containers/containers.conf
printf '[[registry]]\\nlocation = "${registry}"\\ninsecure = true\\n' >/etc/containers/registries.conf.d/lab.conf`;

/** A version that ends in `broken` cannot start. */
const program = `#!/bin/sh -e
[ "$1" != migrate ] || exec psql -X "$DATABASE_URL" -c "CREATE TABLE IF NOT EXISTS migrations (version text, client text);
  INSERT INTO migrations VALUES ('$VERSION', current_setting('application_name'))"
case $VERSION in *broken) echo "The module basket is missing." >&2; exit 1 ;; esac
mkdir /www; cd /www; : >healthz; echo "$VERSION" >version; printf %s "$SITE_NAME" >name
trap 'echo Stopped cleanly.; exit 0' TERM
httpd -f -p 127.0.0.1:8080 & wait
`;

export async function publishImages(versions: readonly string[]): Promise<void> {
  await onHosts(configure);
  await sh(
    "client",
    `${configure}
    printf 'version: 0.1\\nstorage: { filesystem: { rootdirectory: /srv/registry } }\\nhttp: { addr: "${registry}" }\\n' >/root/registry.yaml
    systemd-run -G -u registry docker-registry serve /root/registry.yaml
    mkdir -p /srv/image/shop; cd /srv/image; cat >shop/start; chmod 755 shop/start
    psql=$(ls /usr/lib/postgresql/*/bin/psql | tail -n 1); cp "$psql" shop
    cp -L --parents /bin/busybox $(ldd "$psql" /bin/busybox | grep -o '/[^ ]*[.]so[^ ]*') .
    for name in sh mkdir httpd; do ln -s busybox bin/$name; done
    tar -cf ../image.tar .
    for version in ${versions.join(" ")}; do
      podman import -q -c 'ENTRYPOINT ["/shop/start"]' -c "ENV VERSION=$version" -c 'ENV PATH=/shop:/bin' -c 'ENV SITE_NAME=Default' \\
        ../image.tar ${registry}/shop:$version
      podman push -q ${registry}/shop:$version
    done`,
    program,
  );
}
