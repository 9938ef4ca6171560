/** The errors that Vite reported for code chunks that failed to load. */
const failures = new WeakSet<Error>();

window.addEventListener("vite:preloadError", ({ payload }) => failures.add(payload));

/**
 * Checks whether an error is a failed chunk load: the server was unreachable, or an upgrade removed
 * the chunk. Only a page reload recovers from it.
 */
export function isChunkLoadError(failure: unknown): boolean {
  return failure instanceof Error && failures.has(failure);
}
