import {
  Button,
  Card,
  CardBody,
  CardHeader,
  CardTitle,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
} from "@patternfly/react-core";
import type { ReactNode } from "react";
import { RelativeTime } from "../ui/time";
import { ClaimOwner } from "./ClaimCells";
import { Json } from "./Json";
import { Note, Section } from "./Section";
import type { Claim, ReleaseHandler } from "./sync";

/** Shows an election's leader, its term, and the address and data that it published. */
export function Leader({
  leader,
  onRelease,
}: {
  leader: Claim | undefined;
  onRelease: ReleaseHandler;
}) {
  if (leader === undefined) {
    return (
      <Section title="Leader">
        <Note>No leader.</Note>
      </Section>
    );
  }
  const { proclamation } = leader;
  const fields: readonly (readonly [string, ReactNode])[] = [
    ["Session", <ClaimOwner claim={{ ...leader, owner: "" }} />],
    ["Term", leader.token],
    ["Since", <RelativeTime at={leader.sinceMillis} />],
    ["Address", proclamation?.address ?? "–"],
    ...(leader.note === undefined ? [] : [["Note", leader.note] as const]),
    ...(proclamation?.data == null ? [] : [["Data", <Json value={proclamation.data} />] as const]),
  ];
  return (
    <Card isCompact>
      <CardHeader
        actions={{
          hasNoOffset: true,
          actions: onRelease && (
            <Button variant="link" isDanger isInline onClick={() => onRelease(leader)}>
              Force release
            </Button>
          ),
        }}
      >
        <CardTitle component="h2">Leader: {leader.owner || leader.session}</CardTitle>
      </CardHeader>
      <CardBody>
        <DescriptionList isCompact isAutoFit autoFitMinModifier={{ default: "10rem" }}>
          {fields.map(([name, value]) => (
            <DescriptionListGroup key={name}>
              <DescriptionListTerm>{name}</DescriptionListTerm>
              <DescriptionListDescription>{value}</DescriptionListDescription>
            </DescriptionListGroup>
          ))}
        </DescriptionList>
      </CardBody>
    </Card>
  );
}
