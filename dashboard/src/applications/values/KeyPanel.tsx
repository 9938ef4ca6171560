import { Button, Title } from "@patternfly/react-core";
import TimesIcon from "@patternfly/react-icons/dist/esm/icons/times-icon";
import type { ReactNode } from "react";
import { Loaded } from "../../ui/Loaded";
import { useSidePanel } from "../../ui/useSidePanel";
import { useKeyUsage, type ValueColumn } from "./api";
import { SourceLink } from "./SourceLink";
import { Value } from "./Value";
import { Withheld } from "./Withheld";
import "./values.css";

const SHOWN_MAX = 100;

/** Shows where a key is defined, what references it and which applications use it. */
export function KeyPanel({
  namespace,
  name,
  columns,
  onClose,
}: {
  namespace: string;
  name: string;
  /** The displayed configurations. */
  columns: readonly ValueColumn[];
  onClose: () => void;
}) {
  const usage = useKeyUsage(namespace, name);
  const panel = useSidePanel<HTMLElement>(onClose);
  return (
    <aside ref={panel} className="values-panel" aria-label={`Key ${name}`} tabIndex={-1}>
      <header>
        <Title headingLevel="h2" size="md" className="muster-mono muster-title">
          {name}
        </Title>
        <Button variant="plain" aria-label="Close" icon={<TimesIcon />} onClick={onClose} />
      </header>
      {columns.map((column) => (
        <ColumnValue key={column.title} name={name} column={column} />
      ))}
      <Loaded query={usage}>
        {({ definitions = [], references = [], affected = [], truncated }) => (
          <>
            <PanelSection title="Defined in" hint="No definitions found.">
              {definitions.slice(0, SHOWN_MAX).map(({ item, line, value }) => (
                <li key={`${item}:${line}`}>
                  <SourceLink namespace={namespace} item={item} line={line} />
                  <code>{value || "empty"}</code>
                </li>
              ))}
            </PanelSection>
            <PanelSection title="Referenced by" hint="">
              {references.slice(0, SHOWN_MAX).map(({ key, item, line, value }) => (
                <li key={`${key} ${item}:${line}`}>
                  <SourceLink namespace={namespace} item={item} line={line} />
                  <code>
                    {key}: {value}
                  </code>
                </li>
              ))}
            </PanelSection>
            <PanelSection title="Used by" hint="No applications found.">
              {affected.slice(0, SHOWN_MAX).map(({ app, profile, value, problem }) => (
                <li key={`${app} ${profile}`}>
                  <span>
                    {app}
                    {profile !== undefined && (
                      <span className="muster-subtle"> (profile {profile})</span>
                    )}
                  </span>
                  {value !== undefined && <code>{value || "empty"}</code>}
                  {problem !== undefined && <span>{problem}</span>}
                </li>
              ))}
            </PanelSection>
            <p className="muster-subtle">Definitions and usages exclude secret items.</p>
            {(truncated ||
              [definitions, references, affected].some(({ length }) => length > SHOWN_MAX)) && (
              <p className="muster-subtle">There are more results than the panel can show.</p>
            )}
          </>
        )}
      </Loaded>
    </aside>
  );
}

/** The key's value in one column, and the definitions that it overrides. */
function ColumnValue({ name, column }: { name: string; column: ValueColumn }) {
  const { namespace, title, properties } = column;
  const property = properties.find(({ key }) => key === name);
  if (property === undefined) return null;
  return (
    <PanelSection title={`With ${title}`} hint="">
      <li>
        <Value name={`value of ${name} for ${title}`} property={property} />
        <Withheld configuration={column} />
        {property.raw !== undefined && (
          <span>
            Raw:{" "}
            <Value
              name={`raw ${name} for ${title}`}
              property={{ ...property, value: property.raw, reveal: property.revealRaw }}
            />
          </span>
        )}
      </li>
      {property.overrides.map((override, index) => (
        <li key={index}>
          <span>
            Overrides <SourceLink namespace={namespace} item={override.item} line={override.line} />
          </span>
          <Value name={`${name} in ${override.item}`} property={override} />
        </li>
      ))}
    </PanelSection>
  );
}

/** A titled list. If it is empty, it shows the hint, or nothing without one. */
function PanelSection({
  title,
  hint,
  children,
}: {
  title: string;
  hint: string;
  children: ReactNode;
}) {
  const empty = Array.isArray(children) && children.length === 0;
  if (empty && hint === "") return null;
  return (
    <section>
      <Title headingLevel="h3" size="md">
        {title}
      </Title>
      {empty ? <p className="muster-subtle">{hint}</p> : <ul>{children}</ul>}
    </section>
  );
}
