import { expect, it } from "vitest";
import { upstreamsIn } from "./upstreams.ts";

it.each([
  ["server { location / { proxy_pass http://127.0.0.1:3000/; } }", [3000], []],
  [
    "upstream shop {\n  server localhost:8000 max_fails=0;\n  server unix:/run/shop.sock;\n}",
    [8000],
    ["/run/shop.sock"],
  ],
  [
    "location ~ \\.php$ { include a.conf; fastcgi_pass unix:/run/php/php-fpm.sock; }",
    [],
    ["/run/php/php-fpm.sock"],
  ],
  ["proxy_pass http://unix:/run/gunicorn.sock:/;", [], ["/run/gunicorn.sock"]],
  ['  SetHandler "proxy:unix:/run/php-fpm/www.sock|fcgi://localhost"', [], ["/run/php-fpm/www.sock"]],
  ["ProxyPass / http://[::1]:8080/", [8080], []],
  ["backend shop\n  server one 127.0.0.1:9000 check", [9000], []],
  ["shop.example.org {\n  reverse_proxy unix//run/shop.sock\n}", [], ["/run/shop.sock"]],
  [
    "# proxy_pass http://127.0.0.1:3000;\nserver { listen 127.0.0.1:81; proxy_pass http://192.0.2.1:3000; }",
    [],
    [],
  ],
])("reads %j", (config, ports, paths) => {
  expect(upstreamsIn(config)).toEqual({ ports, paths });
});
