import { useCallback } from "react";
import { useSearchParams } from "react-router";

/**
 * Accumulates the parameter changes of one event, since the router applies them only afterwards.
 */
let pending: URLSearchParams | undefined;

function pendingParams(before: URLSearchParams): URLSearchParams {
  if (pending === undefined) {
    pending = new URLSearchParams(before);
    queueMicrotask(() => (pending = undefined));
  }
  return pending;
}

/** Returns a function that updates the current URL parameters, even if the last render is older. */
export function useUrlChange(): (change: (parameters: URLSearchParams) => void) => void {
  const [, setParameters] = useSearchParams();
  return useCallback(
    (change) =>
      setParameters(
        () => {
          // Reads the URL directly. The router's copy dates from the last render, and would undo
          // newer changes.
          const [, now] = window.location.hash.split("?", 2);
          const next = pendingParams(new URLSearchParams(now));
          change(next);
          return next;
        },
        // The router normally renders later. A field would lose the keys that are typed until then.
        { replace: true, flushSync: document.activeElement instanceof HTMLInputElement },
      ),
    [setParameters],
  );
}

/**
 * Stores a string, such as a filter or a tab, in a URL parameter so that links reproduce the view.
 */
export function useUrlState(name: string, defaultValue = ""): [string, (value: string) => void] {
  const [parameters] = useSearchParams();
  const change = useUrlChange();
  const set = useCallback(
    (value: string) =>
      change((params) => {
        if (value === defaultValue) params.delete(name);
        else params.set(name, value);
      }),
    [name, defaultValue, change],
  );
  return [parameters.get(name) ?? defaultValue, set];
}
