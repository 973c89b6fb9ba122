/**
 * Finds the lines of a check or notify script that work only under keepalived. The import reviews the copies that it is given,
 * and the switch reviews the hosts' own files. A warning never quotes a line, which may have a password.
 */

export interface ScriptSources {
  /** The text of the file at an absolute path, or null if it is unavailable. */
  read(path: string): string | null;
  vips: readonly string[];
}

export interface ScriptReview {
  warnings: string[];
  /** The scripts that are unavailable. */
  unread: string[];
}

const filesMax = 16;
const warningsMax = 5;

const advice = {
  control:
    "stops or starts keepalived, which no longer moves clients. Remove that, and let a check exit with 1 when the host cannot serve.",
  use: "refers to keepalived, which no longer runs after the switch. Make the script work without it. A check must exit with 1 when the host cannot serve.",
  address:
    "seems to test whether this host has the virtual IP, which all started hosts now do. To find the serving host, let a hook write a file.",
};

/** Reviews a command line, the scripts that it names, and those that they name. */
export function reviewScript(argv: readonly string[], { read, vips }: ScriptSources): ScriptReview {
  const commandLine = argv.join(" ");
  const warnings = findingsIn(commandLine, vips).map(({ text }) => `The command ${text}`);
  const unread: string[] = [];
  const [program = ""] = argv;
  const paths = new Set([
    ...(program.startsWith("/") ? [program] : []),
    ...pathsIn(argv.slice(1).join(" "), null),
  ]);
  let count = 0;
  // The set grows during the loop.
  for (const path of paths) {
    if (++count > filesMax) break;
    const script = read(path);
    if (script === null && isOwnScript(path, program)) unread.push(path);
    if (script === null || script.includes("\0")) continue;
    if (!script.startsWith("#!") && !isOwnScript(path, program)) continue;
    for (const { line, text } of findingsIn(script, vips)) warnings.push(`Line ${line} of ${path} ${text}`);
    for (const next of pathsIn(codeLines(script).join("\n"), path)) paths.add(next);
  }
  return { warnings: warnings.slice(0, warningsMax), unread };
}

/** Whether the path looks like the admin's script, and not like a system program or data. */
function isOwnScript(path: string, program: string): boolean {
  if (/\.(sh|bash|py|pl|rb)$/.test(path) || /^\/usr\/local\/s?bin\//.test(path)) return true;
  return path === program && !/^(\/usr)?\/s?bin\//.test(path);
}

/** A script after a variable, as in `$DIR/common.sh`, is assumed to be next to the one that names it. */
function pathsIn(text: string, from: string | null): string[] {
  const absolute = text.match(/(?<![^\s"'`=(;|&])(?:\/[\w.+-]+){2,}/g) ?? [];
  const siblings = from === null ? [] : (text.match(/(?<=\$\w{1,40}|[)}".])\/[\w.-]+\.sh\b/g) ?? []);
  return [...absolute, ...siblings.map((name) => `${from?.replace(/\/[^/]*$/, "")}${name}`)].filter(
    (path) => path.length <= 200 && !/^\/(dev|proc|sys)\//.test(path),
  );
}

/** Without comments, and without the messages of echo and logger. */
function codeLines(script: string): string[] {
  return script.split(/\r?\n/).map((line) =>
    line
      .slice(0, 1_000)
      .replace(/(^|\s)#.*/, "")
      .replace(/\b(echo|printf|logger|log)\s[^;|&`(]*/g, ""),
  );
}

function findingsIn(script: string, vips: readonly string[]): { line: number; text: string }[] {
  const lines = codeLines(script);
  const words = new Set(lines.join(" ").split(/[^\da-f.:]+/i));
  const namesVip =
    vips.some((vip) => words.has(vip)) || lines.some((line) => /\$\{?\w{0,40}(vip|virtual_?ip)/i.test(line));
  return lines.flatMap((code, at) => {
    const line = at + 1;
    // The daemon, its unit or the files that it writes, but not its folder or a log. `[k]eepalived` is an idiom of grep.
    if (
      /(?<![\w-])keepalived(\.(service|pid|data|stats|json))?(?![\w./-])|\/vrrp\.pid/.test(
        code.replace(/[[\]]|\/(etc|log)\/keepalived/g, ""),
      )
    ) {
      const isControl = /\b(stop|start|restart|p?kill|killall)\b(?! (-0|-s 0))/.test(code);
      return { line, text: isControl ? advice.control : advice.use };
    }
    const listsAddresses = /\bip( -\w+){0,4} a(ddr?|ddress)?\b(?! (add|del))|\bifconfig\b|\bhostname -I/.test(
      code,
    );
    return namesVip && listsAddresses ? { line, text: advice.address } : [];
  });
}
