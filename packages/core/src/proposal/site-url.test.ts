/** URLs as people type them. */
import { expect, it } from "vitest";
import { readSiteUrl, urlToTry } from "./site-url.ts";

it.each([
  [" Shop.Example.org ", "//shop.example.org/"],
  ["shop.example.org./a b?q=ü#top", "//shop.example.org/a%20b?q=%C3%BC"],
  ["HTTPS://bücher.example:443", "https://xn--bcher-kva.example/"],
  ["https:/shop.example.org/@me", "https://shop.example.org/@me"],
  ["shop:8080?a=1", "http://shop:8080/?a=1"],
  ["shop:443", "https://shop/"],
  ["shop:8443/health", "https://shop:8443/health"],
  ["http://[2001:DB8::1]:81", "http://[2001:db8::1]:81/"],
  ["192.0.2.1/?next=http://a:1", "//192.0.2.1/?next=http://a:1"],
])("reads %s", (typed, href) => {
  expect(urlToTry(typed)).toEqual({ url: href });
  expect(urlToTry(href)).toEqual({ url: href });
});

it.each([
  ["", "Enter a URL"],
  ["my shop", "Enter a URL"],
  ["/healthz", "Enter a URL"],
  ["https//shop.example.org", "Enter a URL"],
  ["shop:0", "Enter a URL"],
  ["shop:65536", "Enter a URL"],
  ["$(id).example.org", "Enter a URL"],
  ["shop/\r\nX: 1", "Enter a URL"],
  ["ftp://shop", "must start with"],
  ["https://admin:hunter2@shop", "Remove the user name"],
  ["admin:hunter2@shop", "Remove the user name"],
  [`shop/${"a".repeat(1024)}`, "longer than 1024"],
])("refuses %j", (typed, problem) =>
  expect(readSiteUrl(typed)).toEqual({ problem: expect.stringContaining(problem) }),
);
