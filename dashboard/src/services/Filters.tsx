import {
  Button,
  FormSelect,
  FormSelectOption,
  ToggleGroup,
  ToggleGroupItem,
} from "@patternfly/react-core";
import { useMemo } from "react";
import { SearchField } from "../ui/SearchField";
import { formatCount, formatNumber } from "../ui/numbers";
import { useUrlState } from "../ui/useUrlState";
import { statusOf, type Instance, type InstanceStatus } from "../api/instances";
import { SelectorField } from "./SelectorField";
import { distinct, STATUSES } from "./traffic";

/** Filters instances by text, status, zone, tag and selector. */
export function Filters({
  instances,
  shown,
}: {
  instances: readonly Instance[];
  /** The number of matching instances. */
  shown: number;
}) {
  const [where, setWhere] = useUrlState("where");
  const [search, setSearch] = useUrlState("search");
  const [zone, setZone] = useUrlState("zone");
  const [tag, setTag] = useUrlState("tag");
  const zones = useMemo(() => distinct(instances, (each) => each.zone ?? []), [instances]);
  const tags = useMemo(() => distinct(instances, (each) => each.tags), [instances]);
  return (
    <>
      <div className="muster-bar services-filters">
        <SearchField label="Filter instances" value={search} onChange={setSearch} />
        <Choice label="Zone" all="All zones" value={zone} options={zones} onChange={setZone} />
        <Choice label="Tag" all="All tags" value={tag} options={tags} onChange={setTag} />
        <SelectorField label="Selector" value={where} onChange={setWhere} />
        {where !== "" && (
          <Button variant="link" onClick={() => setWhere("")}>
            Clear
          </Button>
        )}
      </div>
      <div className="muster-bar services-filters">
        <StatusFilter instances={instances} />
        <span className="muster-spacer" />
        <span className="muster-subtle" role="status">
          {shown === instances.length
            ? formatCount(shown, "instance")
            : `${formatNumber(shown)} of ${formatCount(instances.length, "instance")}`}
        </span>
      </div>
    </>
  );
}

function StatusFilter({ instances }: { instances: readonly Instance[] }) {
  const [status, setStatus] = useUrlState("health");
  const counts = useMemo(() => {
    const found = new Map<InstanceStatus, number>();
    for (const each of instances) {
      const status = statusOf(each);
      found.set(status, (found.get(status) ?? 0) + 1);
    }
    return found;
  }, [instances]);
  return (
    <ToggleGroup aria-label="Health" isCompact>
      <ToggleGroupItem
        text="all"
        isSelected={status === ""}
        onChange={() => setStatus("")}
        buttonId="health-all"
      />
      {STATUSES.filter((each) => counts.has(each) || each === status).map((each) => (
        <ToggleGroupItem
          key={each}
          buttonId={`health-${each}`}
          text={`${each} ${formatNumber(counts.get(each) ?? 0)}`}
          isSelected={each === status}
          onChange={(_, on) => setStatus(on ? each : "")}
        />
      ))}
    </ToggleGroup>
  );
}

function Choice({
  label,
  all,
  value,
  options,
  onChange,
}: {
  label: string;
  all: string;
  value: string;
  options: readonly string[];
  onChange: (value: string) => void;
}) {
  if (options.length === 0 && value === "") return null;
  return (
    <FormSelect
      className="services-choice"
      aria-label={label}
      value={value}
      onChange={(_, next) => onChange(next)}
    >
      <FormSelectOption value="" label={all} />
      {(options.includes(value) || value === "" ? options : [value, ...options]).map((option) => (
        <FormSelectOption key={option} value={option} label={option} />
      ))}
    </FormSelect>
  );
}
