import { useEffect, useSyncExternalStore } from "react";
import { unstable_usePrompt as usePrompt, type Location } from "react-router";

const QUESTION = "Discard your unsaved changes?";

/** The number of mounted editors that have unsaved input. */
let unsavedCount = 0;
const listeners = new Set<() => void>();

function count(change: number): void {
  unsavedCount += change;
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * Asks before the user leaves the page or its tab while an editor has unsaved input.
 *
 * @returns a function that asks the same question, for another way out such as closing a dialog
 */
export function useUnsaved(isUnsaved: boolean): () => boolean {
  useEffect(() => {
    if (!isUnsaved) return;
    const warn = (event: BeforeUnloadEvent) => event.preventDefault();
    window.addEventListener("beforeunload", warn);
    count(1);
    return () => {
      window.removeEventListener("beforeunload", warn);
      count(-1);
    };
  }, [isUnsaved]);
  return () => !isUnsaved || window.confirm(QUESTION);
}

/** Asks for all users of {@link useUnsaved}, because the router supports only one blocker. */
export function UnsavedGuard() {
  return useSyncExternalStore(subscribe, () => unsavedCount > 0) && <Prompt />;
}

function Prompt() {
  usePrompt({
    message: QUESTION,
    when: ({ currentLocation, nextLocation }) => viewOf(currentLocation) !== viewOf(nextLocation),
  });
  return null;
}

/** Identifies the page and its tab. Other parameters, such as filters, leave an editor mounted. */
function viewOf({ pathname, search }: Location): string {
  return `${pathname}?${new URLSearchParams(search).get("tab") ?? ""}`;
}
