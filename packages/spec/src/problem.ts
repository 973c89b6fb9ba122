/** An error in a fleet file, with its position and a fix. */
export interface Problem {
  /** 1-based. 1:1 if the position is unknown. */
  line: number;
  column: number;
  /** Dotted path of the field, for example `wlbs.web.rules.http.ports`. Empty for the whole file. */
  path: string;
  message: string;
  fix: string;
}

/** The form that the API and `--json` have. */
export type PublishedProblem = Omit<Problem, "fix"> & { cure: string };

export const publishProblem = ({ fix, ...problem }: Problem): PublishedProblem => ({ ...problem, cure: fix });
