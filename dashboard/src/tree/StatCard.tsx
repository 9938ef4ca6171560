import {
  Card,
  CardBody,
  CardTitle,
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
} from "@patternfly/react-core";
import type { ReactNode } from "react";
import { SessionLink } from "../ui/SessionLink";
import { formatBytes, formatNumber } from "../ui/numbers";
import { formatDuration, RelativeTime } from "../ui/time";
import type { NodeStat } from "./api";

const KINDS: Readonly<Record<NodeStat["kind"], string>> = {
  persistent: "Persistent: kept until deleted",
  ephemeral: "Ephemeral: deleted when its session ends",
  ttl: "TTL: deleted when the node and its children are unchanged for this long",
  container: "Container: deleted after its last child",
};

function Revision({ revision, at }: { revision: number; at: number }) {
  if (revision === 0) return "never";
  return (
    <>
      {formatNumber(revision)}{" "}
      <span className="muster-subtle">
        <RelativeTime at={at} />
      </span>
    </>
  );
}

/** Shows a node's metadata, with a tooltip that explains each field. */
export function StatCard({ node }: { node: NodeStat }) {
  const fields: readonly (readonly [string, string, ReactNode])[] = [
    ["Type", KINDS[node.kind], node.kind],
    ...(node.session === undefined
      ? []
      : [
          [
            "Session",
            "The session that owns the node",
            <SessionLink key="session" id={node.session} />,
          ] as const,
        ]),
    ...(node.ttlSeconds === undefined
      ? []
      : [["TTL", KINDS.ttl, formatDuration(node.ttlSeconds * 1000)] as const]),
    [
      "Created",
      "The revision that created the node",
      <Revision key="created" revision={node.createdRevision} at={node.createdMillis} />,
    ],
    [
      "Modified",
      "The revision of the last data change, used as the ETag for If-Match",
      <Revision key="modified" revision={node.modifiedRevision} at={node.modifiedMillis} />,
    ],
    [
      "Children changed",
      "The last revision that added or removed a child",
      <Revision key="children" revision={node.childrenRevision} at={node.childrenMillis} />,
    ],
    [
      "Subtree changed",
      "The last revision that changed the node or anything below it",
      formatNumber(node.subtreeRevision),
    ],
    ["Data", "Data size", formatBytes(node.bytes)],
    ["Version", "Number of data updates", formatNumber(node.version)],
    ["Attributes version", "Number of attribute updates", formatNumber(node.attributesVersion)],
    ["Children", "Number of direct children", formatNumber(node.children)],
    [
      "Children created",
      "Total children ever created, which is also the next sequence number",
      formatNumber(node.childrenCreated),
    ],
  ];
  const attributes = Object.entries(node.attributes);
  return (
    <Card isCompact>
      <CardTitle component="h2">Metadata</CardTitle>
      <CardBody>
        <DescriptionList isCompact columnModifier={{ default: "2Col", xl: "3Col" }}>
          {fields.map(([name, meaning, value]) => (
            <DescriptionListGroup key={name} title={meaning}>
              <DescriptionListTerm>{name}</DescriptionListTerm>
              <DescriptionListDescription>{value}</DescriptionListDescription>
            </DescriptionListGroup>
          ))}
        </DescriptionList>
        {attributes.length > 0 && (
          <>
            <h3 className="tree-attributes">Attributes</h3>
            <DescriptionList isCompact isHorizontal>
              {attributes.map(([name, value]) => (
                <DescriptionListGroup key={name}>
                  <DescriptionListTerm>{name}</DescriptionListTerm>
                  <DescriptionListDescription className="muster-mono">
                    {value}
                  </DescriptionListDescription>
                </DescriptionListGroup>
              ))}
            </DescriptionList>
          </>
        )}
      </CardBody>
    </Card>
  );
}
