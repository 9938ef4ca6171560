/** Returns the ID of a process's instance or, without one, the name of its client, if any. */
export function processName(process: {
  readonly instance?: string | undefined;
  readonly client?: string | undefined;
}): string | undefined {
  return process.instance ?? process.client;
}
