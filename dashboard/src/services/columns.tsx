import { Label } from "@patternfly/react-core";
import { formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import type { Column } from "../ui/VirtualTable";
import { statusOf, type Instance, type ServiceName } from "../api/instances";
import { useInstance } from "./api";
import { isPersistent, isUnchecked } from "./checks";
import { InstanceLink } from "./InstanceLink";
import { InstanceStatusLabel } from "../ui/StatusLabel";

/** Returns the columns of the instance list. There are fewer while the side panel is open. */
export function columnsOf(name: ServiceName, selected: string): readonly Column<Instance>[] {
  const always: readonly Column<Instance>[] = [
    {
      name: "Instance",
      width: "minmax(min(13rem, 45vw), 3fr)",
      cell: ({ id, remote, unreachable }) => (
        <span className="services-instance">
          <InstanceLink id={id} isSelected={id === selected} />{" "}
          {remote && (
            <Label isCompact color={unreachable ? "orange" : "grey"}>
              {unreachable ? "unreachable region" : "other region"}
            </Label>
          )}
          {unreachable && !remote && (
            <Label isCompact color="orange">
              Kubernetes unreachable
            </Label>
          )}
        </span>
      ),
    },
    {
      name: "Health",
      width: "minmax(9.5rem, 1fr)",
      cell: (instance) => (
        <span className="services-reason" data-reason={instance.maintenance ?? instance.reason}>
          <InstanceStatusLabel instance={instance} />
        </span>
      ),
    },
    {
      name: "Address",
      width: "minmax(11.5rem, 1.2fr)",
      wideOnly: true,
      cell: (instance) => (
        <span className="muster-mono" title={portsOf(instance)}>
          {instance.address}:{instance.port}
        </span>
      ),
    },
  ];
  if (selected !== "") return always;
  return [
    ...always,
    {
      name: "Reason",
      width: "minmax(5rem, 2fr)",
      wideOnly: true,
      cell: (instance) => <Reason name={name} instance={instance} />,
    },
    {
      name: "Zone",
      width: "minmax(4rem, 0.7fr)",
      wideOnly: true,
      cell: ({ zone, region }) => <span title={region}>{zone ?? region}</span>,
    },
    {
      name: "Version",
      width: "minmax(5rem, 0.7fr)",
      wideOnly: true,
      cell: ({ version }) => version,
    },
    { name: "Weight", width: "5rem", wideOnly: true, cell: ({ weight }) => formatNumber(weight) },
    {
      name: "Tags",
      width: "minmax(3.5rem, 1fr)",
      wideOnly: true,
      cell: ({ tags }) => <span title={tags.join(", ")}>{tags.join(", ")}</span>,
    },
  ];
}

/** Formats an instance's address with all its ports. */
function portsOf({ address, port, ports = [] }: Instance): string {
  const others = ports.map((other) => `, ${other.name} ${other.port}`).join("");
  return `${address}:${port}${others}`;
}

/** Shows why an instance is not passing, or that it passes only because nothing checks it. */
function Reason({ name, instance }: { name: ServiceName; instance: Instance }) {
  const status = statusOf(instance);
  if (status === instance.health && instance.unchecked !== undefined)
    return <MutedText text={`nothing checks it: ${instance.unchecked}`} />;
  if (status === "passing" && isPersistent(instance))
    return <UncheckedNote name={name} id={instance.id} />;
  if (status === "maintenance") return <MutedText text={instance.maintenance ?? ""} />;
  if (status === "draining" && instance.drainingSinceMillis !== undefined) {
    return (
      <span className="muster-subtle">
        started <RelativeTime at={instance.drainingSinceMillis} />
      </span>
    );
  }
  return <MutedText text={instance.reason ?? ""} />;
}

/** A list omits the checks, so each visible row of a persistent instance loads them. */
function UncheckedNote({ name, id }: { name: ServiceName; id: string }) {
  const { data } = useInstance(name, id);
  return data && isUnchecked(data) && <MutedText text="nothing checks it" />;
}

function MutedText({ text }: { text: string }) {
  return (
    <span className="muster-subtle" title={text}>
      {text}
    </span>
  );
}
