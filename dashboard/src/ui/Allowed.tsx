import type { ReactNode } from "react";
import { useCan, type Verb } from "../api/permissions";

/** Renders its children only if the current user has the permission. */
export function Allowed({ verb, on, children }: { verb: Verb; on: string; children: ReactNode }) {
  return useCan(verb, on) ? children : null;
}
