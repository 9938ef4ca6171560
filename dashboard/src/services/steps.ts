import type { History } from "./api";

export interface Steps {
  readonly fromMillis: number;
  /** The largest count, which is the top of the chart. */
  readonly top: number;
  /** The corners of each line, with both coordinates from 0 to 100 and the origin at the top left. */
  readonly serving: string;
  readonly expected: string;
}

/** Draws the samples of the last `spanMillis` as steps. Each count holds until the next sample. */
export function stepsOf(samples: History["samples"], spanMillis: number, nowMillis: number): Steps {
  const fromMillis = Math.max(nowMillis - spanMillis, samples[0]?.atMillis ?? 0);
  const shown = samples.filter(
    (_, index) => (samples[index + 1]?.atMillis ?? Infinity) > fromMillis,
  );
  const toMillis = Math.max(nowMillis, (shown.at(-1)?.atMillis ?? 0) + 1_000);
  const top = Math.max(1, ...shown.flatMap(({ serving, expected }) => [serving, expected]));
  const x = (atMillis: number) =>
    (100 * (Math.max(atMillis, fromMillis) - fromMillis)) / (toMillis - fromMillis);
  const line = (count: "serving" | "expected") =>
    shown
      .flatMap((sample, index) =>
        [sample.atMillis, shown[index + 1]?.atMillis ?? toMillis].map(
          (atMillis) => `${round(x(atMillis))},${round(100 - (100 * sample[count]) / top)}`,
        ),
      )
      .join(" ");
  return { fromMillis, top, serving: line("serving"), expected: line("expected") };
}

function round(coordinate: number): number {
  return Math.round(coordinate * 100) / 100;
}
