import {
  DescriptionList,
  DescriptionListDescription,
  DescriptionListGroup,
  DescriptionListTerm,
  Label,
  Title,
} from "@patternfly/react-core";
import type { ReactNode } from "react";
import { formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { Software } from "../ui/Software";
import type { InstanceDetail } from "./api";

/** Shows the data that an instance registered with. */
export function Registration({ instance }: { instance: InstanceDetail }) {
  const { address, port, ports = [], zone, region, version, weight, tags, metadata } = instance;
  const fields: readonly (readonly [string, ReactNode])[] = [
    ["Address", <code key="address">{`${address}:${port}`}</code>],
    ...ports.map(
      (other) =>
        [
          `Port ${other.name}`,
          `${other.port}${other.protocol ? ` (${other.protocol})` : ""}`,
        ] as const,
    ),
    ["Zone", [zone, region].filter(Boolean).join(", ")],
    ["Version", version],
    ["Weight", `${formatNumber(weight)} (as registered)`],
    [
      "Tags",
      tags.length > 0 &&
        tags.map((tag) => (
          <Label key={tag} isCompact variant="outline" className="services-tag">
            {tag}
          </Label>
        )),
    ],
    ["Registered by", instance.registeredBy && <Software key="by" {...instance.registeredBy} />],
    ["Lease", leaseOf(instance)],
    ["Session", instance.session && <SessionLink key="session" id={instance.session} />],
    ["Revision", formatNumber(instance.revision)],
    ...Object.entries(metadata),
  ];
  return (
    <section>
      <Title headingLevel="h3" size="md">
        Registration
      </Title>
      <DescriptionList isCompact isHorizontal termWidth="7rem">
        {fields
          .filter(([, value]) => Boolean(value))
          .map(([term, value]) => (
            <DescriptionListGroup key={term}>
              <DescriptionListTerm>{term}</DescriptionListTerm>
              <DescriptionListDescription>{value}</DescriptionListDescription>
            </DescriptionListGroup>
          ))}
      </DescriptionList>
    </section>
  );
}

function leaseOf({ ttlSeconds, graceSeconds }: InstanceDetail): string {
  if (ttlSeconds === undefined) return "none (persistent)";
  return graceSeconds === undefined
    ? `${ttlSeconds} s`
    : `${ttlSeconds} s, grace period ${graceSeconds} s`;
}
