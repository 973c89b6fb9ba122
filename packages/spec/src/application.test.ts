import { expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const text = ` "a" 'b' \\ \\n $HOME \`id\` %n #;ü😀\n\tsecond line \\\n`;
const file = `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    hosts: { web-1: { id: 1, dedicatedIp: 10.77.0.1/24 } }
    application:
      units: [shop]
      environment:
        API: 1.10
        UMASK: 0022
        DEBUG: True
        EMPTY: ""
        URL: \${secret:database.data.sql.shop}
        TEXT: ${JSON.stringify(text)}
`;

it("keeps an application's variables as they were typed, also through an export", () => {
  const environment = {
    API: "1.10",
    UMASK: "0022",
    DEBUG: "True",
    EMPTY: "",
    URL: `\${secret:database.data.sql.shop}`,
    TEXT: text,
  };
  const expected = { intent: { wlbs: { web: { application: { units: ["shop"], environment } } } } };
  const parsed = parseFleet(file);
  expect(parsed).toMatchObject(expected);
  expect(parsed.ok && parseFleet(formatFleet(parsed.intent))).toMatchObject(expected);
});
