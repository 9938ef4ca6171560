import { Card, CardBody, CardTitle } from "@patternfly/react-core";
import type { ReactNode } from "react";

/** A card with one statistic and an optional note, for the `.muster-stats` grid. */
export function Stat({ name, value, note }: { name: string; value: ReactNode; note?: ReactNode }) {
  return (
    <Card isCompact>
      <CardTitle component="h2" className="muster-stat-name">
        {name}
      </CardTitle>
      <CardBody>
        <div className="muster-stat">{value}</div>
        {note !== undefined && <div className="muster-stat-note">{note}</div>}
      </CardBody>
    </Card>
  );
}
