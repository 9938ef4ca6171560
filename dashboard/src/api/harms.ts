import { ApiProblem, type Schemas } from "./http";

/** One kind of harm that a change would do, with the items and applications concerned. */
export type Harm = Schemas["RefusedHarm"];

/** Why the server does not accept a change as it is. */
export interface Verdict {
  readonly harms: readonly Harm[];
  /** Why the check for `break` did not finish, if it did not. */
  readonly incomplete?: string;
  /** The value of the parameter `allow` with which the change passes. */
  readonly allow: string;
}

/** The error codes of a verdict. They are also the codes of a change request's blocker. */
export const HARMFUL_CHANGE = "harmful-change";
export const CHECK_INCOMPLETE = "check-incomplete";

/**
 * Returns the verdict in an error, or undefined for any other error.
 *
 * @param allowed the verdict that the failed request has allowed. The server does not repeat its
 *   harms, so they are added.
 */
export function verdictOf(problem: unknown, allowed?: Verdict): Verdict | undefined {
  if (!(problem instanceof ApiProblem)) return undefined;
  const earlier = allowed?.harms ?? [];
  if (problem.code === CHECK_INCOMPLETE) {
    const { allow: unchecked = "break" } = problem.body as { allow?: string };
    const names = new Set([...(allowed?.allow.split(",") ?? []), ...unchecked.split(",")]);
    return { harms: earlier, incomplete: problem.message, allow: [...names].join(",") };
  }
  if (problem.code !== HARMFUL_CHANGE) return undefined;
  const { harms, allow } = problem.body as { harms: Harm[]; allow: string };
  const others = earlier.filter(({ harm }) => !harms.some((each) => each.harm === harm));
  return { ...allowed, harms: [...others, ...harms], allow };
}

/** Returns the verdict of the harms in a status, or undefined if there are none. */
export function verdictFrom(harms: readonly Harm[] = []): Verdict | undefined {
  return harms.length > 0 ? { harms, allow: harms.map(({ harm }) => harm).join(",") } : undefined;
}

/**
 * Performs a dry run, and returns its result together with the server's verdict. If a refusal lacks
 * the result, the dry run is repeated with `allow`.
 *
 * @param resultIn returns the result that a refusal contains, if any
 */
export async function checkedDryRun<T>(
  send: (allow: string | undefined) => Promise<T>,
  resultIn: (refusal: ApiProblem) => T | undefined = () => undefined,
): Promise<{ result: T; verdict: Verdict | undefined }> {
  const attempt = async (allowed?: Verdict): ReturnType<typeof checkedDryRun<T>> => {
    try {
      return { result: await send(allowed?.allow), verdict: allowed };
    } catch (problem) {
      const verdict = verdictOf(problem, allowed);
      if (verdict === undefined || verdict.allow === allowed?.allow) throw problem;
      const result = resultIn(problem as ApiProblem);
      return result === undefined ? attempt(verdict) : { result, verdict };
    }
  };
  return attempt();
}

/** Returns the preview that the refusal of a dry run contains. */
export function transferIn(refusal: ApiProblem): Schemas["Transfer"] | undefined {
  return refusal.body.transfer as Schemas["Transfer"] | undefined;
}
