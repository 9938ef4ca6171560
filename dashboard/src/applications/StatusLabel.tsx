import { Label, type LabelProps } from "@patternfly/react-core";

const LABELS: Record<string, { readonly text: string; readonly color: LabelProps["color"] }> = {
  denied: { text: "denied", color: "red" },
  rejecting: { text: "failed", color: "red" },
  "rolling-out": { text: "canary", color: "purple" },
  behind: { text: "behind", color: "orange" },
  "needs-restart": { text: "needs restart", color: "yellow" },
  unknown: { text: "no report", color: "grey" },
  current: { text: "current", color: "green" },
};

/** The configuration status of an application or a process. */
export function StatusLabel({ status, suffix }: { status: string; suffix?: string }) {
  const { text, color } = LABELS[status] ?? { text: status, color: "grey" };
  return (
    <Label isCompact color={color}>
      {text}
      {suffix}
    </Label>
  );
}
