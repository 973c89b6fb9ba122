/** Finds the wording in a command's output that the source cannot produce. */

/** A word of a sentence. Names, paths and numbers are values, which any message may contain. */
const wordForm = /^\W*([a-z]+(?:'[a-z]+)?)\W*$/i;
/** Three words in a row. Fewer can be a plain value and a word that joins it to a phrase. */
const looseWords = /[\w']+(?: [\w']+){2,}/g;

/** Splits the text at each value. A token keeps the space or line break that follows it. */
function wordRuns(text: string): { word: string; token: string }[][] {
  const runs: ReturnType<typeof wordRuns> = [[]];
  for (const token of text.match(/\S+\s*/g) ?? []) {
    const word = wordForm.exec(token)?.[1]?.toLowerCase();
    if (word === undefined) runs.push([]);
    else runs.at(-1)?.push({ word, token });
  }
  return runs;
}

const phraseOf = (run: readonly { word: string }[]): string => run.map(({ word }) => word).join(" ");

/** The fixed text between the quotes and placeholders of a source file. */
export function phrasesOf(source: string): string[] {
  return source.split(/["`{}\n]|\$\w+|\\n/).flatMap((piece) => wordRuns(piece).map(phraseOf));
}

/** The passages in which several words in a row belong to no phrase. */
export function unknownWording(output: string, phrases: ReadonlySet<string>): string[] {
  return wordRuns(output).flatMap((run) => {
    const left = run.map(({ token }) => token);
    for (let start = 0; start < run.length; start += 1)
      for (let end = start + 2; end <= run.length; end += 1)
        if (phrases.has(phraseOf(run.slice(start, end)))) left.fill("\n", start, end);
    return left.join("").match(looseWords) ?? [];
  });
}
