import { Button, Label } from "@patternfly/react-core";
import { useState } from "react";
import { whole } from "../../ui/numbers";
import type { ReportPage } from "./reports";

/** Older revisions are shown on demand. */
const SHOWN = 5;

/** Charts how many clients received, applied and failed each revision. */
export function Reached({
  page: { revisions, current, ofRollout },
  called,
  onChoose,
}: {
  page: ReportPage;
  called: (revision: number) => string;
  /** Filters the client list to a revision, or to its failures. */
  onChoose: (revision: number, only: "" | "failed") => void;
}) {
  const [isLong, setLong] = useState(false);
  const most = Math.max(...revisions.map(({ received }) => received));
  return (
    <div>
      <ul className="item-reached" aria-label="Deliveries by release">
        {revisions
          .slice(0, isLong ? undefined : SHOWN)
          .map(({ revision, received, applied, failed }) => (
            <li key={revision}>
              <Button variant="link" isInline onClick={() => onChoose(revision, "")}>
                {called(revision)}
              </Button>
              <span>
                {revision === current && (
                  <Label isCompact color="green">
                    current
                  </Label>
                )}
                {revision === ofRollout && (
                  <Label isCompact color="blue">
                    rollout
                  </Label>
                )}
              </span>
              <svg viewBox={`0 0 ${most} 1`} preserveAspectRatio="none" aria-hidden>
                <rect className="item-received" width={received} height={1} />
                <rect className="item-applied" width={applied} height={1} />
                <rect className="item-failed" x={applied} width={failed} height={1} />
              </svg>
              <span>
                {whole(received)} received{applied > 0 && ` · ${whole(applied)} applied`}
                {failed > 0 && (
                  <>
                    {" · "}
                    <Button
                      variant="link"
                      isInline
                      isDanger
                      onClick={() => onChoose(revision, "failed")}
                    >
                      {whole(failed)} failed
                    </Button>
                  </>
                )}
              </span>
            </li>
          ))}
      </ul>
      {revisions.length > SHOWN && (
        <Button variant="link" isInline onClick={() => setLong(!isLong)}>
          {isLong ? "Show fewer" : `Show ${whole(revisions.length - SHOWN)} older`}
        </Button>
      )}
    </div>
  );
}
