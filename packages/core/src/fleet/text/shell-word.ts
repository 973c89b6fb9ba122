/** Quotes one argument of a command that an admin pastes into a shell, if it needs quotes. */
export function shellWord(value: string | number): string {
  const word = String(value);
  return /^[\w@%+:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Several arguments. */
export const shellLine = (words: readonly string[]): string => words.map(shellWord).join(" ");

/** A command that appends lines to an admin's file. It begins with a newline, because the file's last line may lack one. */
export function appendCommand(lines: readonly string[], file: string): string {
  return `printf '%s\\n' '' ${lines.map(shellWord).join(" ")} >>${shellWord(file)}`;
}
