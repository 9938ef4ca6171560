import { useSyncExternalStore } from "react";

const TICK_MILLIS = 5_000;
const listeners = new Set<() => void>();
let now = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  now = Date.now();
  timer ??= setInterval(() => {
    now = Date.now();
    for (const each of listeners) each();
  }, TICK_MILLIS);
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0) {
      clearInterval(timer);
      timer = undefined;
    }
  };
}

/** Returns the current time in milliseconds, updated every few seconds by one shared timer. */
export function useNow(): number {
  return useSyncExternalStore(subscribe, () => now);
}

/** Each unit with its seconds, and the count from which it is exact enough to be used. */
const STEPS = [
  ["year", 31_536_000, 2],
  ["day", 86_400, 2],
  ["hour", 3_600, 2],
  ["minute", 60, 1],
] as const;
const RELATIVE = new Intl.RelativeTimeFormat("en", { numeric: "always" });

/** Formats a relative time, such as "3 minutes ago". */
export function formatRelative(atMillis: number, nowMillis: number): string {
  const seconds = Math.round((atMillis - nowMillis) / 1000);
  for (const [unit, length, from] of STEPS) {
    if (Math.abs(seconds) >= from * length)
      return RELATIVE.format(Math.round(seconds / length), unit);
  }
  return seconds > 5 ? `in ${seconds} s` : seconds < -5 ? `${-seconds} s ago` : "just now";
}

/**
 * Shows an ISO timestamp or epoch milliseconds as a relative time, with the exact time on hover.
 */
export function RelativeTime({ at }: { at: string | number }) {
  const nowMillis = useNow();
  const date = new Date(at);
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString()}>
      {formatRelative(date.getTime(), nowMillis)}
    </time>
  );
}

/** Formats a duration, such as "2 h 5 min". */
export function formatDuration(millis: number): string {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60)
    return seconds % 60 === 0 ? `${minutes} min` : `${minutes} min ${seconds % 60} s`;
  const hours = Math.floor(minutes / 60);
  if (hours < 48) return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
  return `${Math.floor(hours / 24)} days`;
}
