import { Button, Title } from "@patternfly/react-core";
import TimesIcon from "@patternfly/react-icons/dist/esm/icons/times-icon";
import type { ReactNode } from "react";
import { Loaded } from "../../ui/Loaded";
import { useSidePanel } from "../../ui/useSidePanel";
import { useKeyUsage, type Property } from "./api";
import { SourceLink } from "./SourceLink";
import { Value } from "./Value";

/** Shows where a key is defined, what references it and which applications use it. */
export function KeyPanel({
  namespace,
  name,
  property,
  onClose,
}: {
  namespace: string;
  name: string;
  /** The key's property in the displayed configuration. */
  property: Property | undefined;
  onClose: () => void;
}) {
  const usage = useKeyUsage(namespace, name);
  const panel = useSidePanel<HTMLElement>(onClose);
  return (
    <aside ref={panel} className="effective-panel" aria-label={`Key ${name}`} tabIndex={-1}>
      <header>
        <Title headingLevel="h2" size="md" className="muster-mono muster-title">
          {name}
        </Title>
        <Button variant="plain" aria-label="Close" icon={<TimesIcon />} onClick={onClose} />
      </header>
      {property && (
        <PanelSection title="Effective value" hint="">
          <li>
            <Value name={name} property={property} />
            {property.raw !== undefined && (
              <span>
                Raw: <Value name={`raw ${name}`} property={{ ...property, value: property.raw }} />
              </span>
            )}
          </li>
        </PanelSection>
      )}
      {property && (
        <PanelSection title="Overrides" hint="">
          {property.overrides.map((override, index) => (
            <li key={index}>
              <SourceLink namespace={namespace} item={override.item} line={override.line} />
              <Value name={`${name} in ${override.item}`} property={override} />
            </li>
          ))}
        </PanelSection>
      )}
      <Loaded query={usage}>
        {({ definitions = [], references = [], affected = [], truncated }) => (
          <>
            <PanelSection title="Defined in" hint="No definitions found.">
              {definitions.map(({ item, line, value }) => (
                <li key={`${item}:${line}`}>
                  <SourceLink namespace={namespace} item={item} line={line} />
                  <code>{value || "empty"}</code>
                </li>
              ))}
            </PanelSection>
            <PanelSection title="Referenced by" hint="">
              {references.map(({ key, item, line, value }) => (
                <li key={`${key} ${item}:${line}`}>
                  <SourceLink namespace={namespace} item={item} line={line} />
                  <code>
                    {key}: {value}
                  </code>
                </li>
              ))}
            </PanelSection>
            <PanelSection title="Used by" hint="No applications found.">
              {affected.map(({ app, profile, value, problem }) => (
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
            {truncated && (
              <p className="muster-subtle">The search limit was reached. Results are incomplete.</p>
            )}
          </>
        )}
      </Loaded>
    </aside>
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
