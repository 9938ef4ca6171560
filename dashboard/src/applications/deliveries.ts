import type { Report, ReportPage } from "../api/items";

/** The delivery statuses, most urgent first. */
export const STATUSES = ["failed", "behind", "needs restart", "canary", "current"] as const;
export type Status = (typeof STATUSES)[number];

/** The configuration that one client runs, summarized over all items. */
export interface Delivery {
  readonly status: Status;
  /** The client's newest revision of any item, excluding those that failed or need a restart; 0 if there is none. */
  readonly revision: number;
  /** The item that determines the status, and the client's report on it. */
  readonly item: string;
  readonly report: Report;
}

function statusOf({ result, behind, revision }: Report, ofRollout: number | undefined): Status {
  if (result === "failed") return "failed";
  if (behind) return "behind";
  if (result === "needs-restart") return "needs restart";
  return revision === ofRollout ? "canary" : "current";
}

/** Combines the delivery reports of several items by client name. */
export function deliveriesOf(
  pages: readonly Pick<ReportPage, "name" | "ofRollout" | "reports">[],
): Map<string, Delivery> {
  const byClient = new Map<string, Delivery>();
  for (const { name, ofRollout, reports } of pages) {
    for (const report of reports) {
      const revision =
        [report, ...report.earlier].find(
          ({ result }) => result !== "failed" && result !== "needs-restart",
        )?.revision ?? 0;
      const next = { status: statusOf(report, ofRollout), revision, item: name, report };
      const known = byClient.get(report.client) ?? next;
      const order =
        STATUSES.indexOf(next.status) - STATUSES.indexOf(known.status) ||
        known.report.revision - report.revision;
      byClient.set(report.client, {
        ...(order < 0 ? next : known),
        revision: Math.max(revision, known.revision),
      });
    }
  }
  return byClient;
}
