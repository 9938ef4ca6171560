import { useState } from "react";
import type { ApiProblem } from "../api/http";

/**
 * Lets a form go on after its conditional write has met a concurrent change.
 *
 * @param opened the resource when the form was opened; undefined if the form creates it
 * @param read fetches the resource, or null if it has been deleted
 */
export function useConflict<T>(opened: T | undefined, read: () => Promise<T | null>) {
  const [base, setBase] = useState(opened);
  const [newer, setNewer] = useState<T | null>(null);
  return {
    /** The version that the next write replaces. */
    base,
    /** The concurrent version, until the user accepts it as the base. */
    newer,
    onError: async (problem: ApiProblem) => {
      // If this read fails, the form shows the write's error, and the next attempt reads again.
      if (problem.status === 412 && opened !== undefined) setNewer(await read().catch(() => null));
    },
    accept: () => {
      setBase(newer ?? base);
      setNewer(null);
    },
  };
}
