import { Alert, ExpandableSection, Label } from "@patternfly/react-core";
import { formatCount } from "../../ui/numbers";
import type { ValueColumn } from "./api";
import { SourceLink } from "./SourceLink";
import { Value } from "./Value";

/**
 * Lists a configuration's layers, lowest precedence first, with its ignored layers and unresolved
 * references.
 */
export function Layers({ column }: { column: ValueColumn }) {
  const { namespace, layers, ignored, properties, unresolved, title } = column;
  // What looks like a reference in a secret value may be part of a password.
  const secrets = new Map(properties.filter(({ secret }) => secret).map((at) => [at.key, at]));
  return (
    <div className="values-sources">
      <b>{title}</b>
      <ol className="values-layers" aria-label={`Layers of ${title}, lowest precedence first`}>
        {layers.map(({ item, why, secret, rollout }, index) => (
          <li key={`${item} ${index}`}>
            <SourceLink namespace={namespace} item={item} />{" "}
            <Label isCompact variant="outline">
              {why}
            </Label>{" "}
            {secret && (
              <Label isCompact color="purple">
                secret
              </Label>
            )}{" "}
            {rollout && (
              <Label isCompact color="blue">
                canary
              </Label>
            )}
          </li>
        ))}
      </ol>
      {ignored.length > 0 && (
        <ExpandableSection toggleText={formatCount(ignored.length, "ignored layer")}>
          {ignored.map(({ item, reason }, index) => (
            <div key={index}>
              <SourceLink namespace={namespace} item={item} />{" "}
              <span className="muster-subtle">{reason}</span>
            </div>
          ))}
        </ExpandableSection>
      )}
      {unresolved.length > 0 && (
        <Alert
          isInline
          isExpandable
          toggleAriaLabel="Show unresolved references"
          variant="warning"
          component="h2"
          title={formatCount(unresolved.length, "unresolved reference")}
        >
          <p>Clients receive these unchanged and may resolve them from their environment.</p>
          {unresolved.map(({ key, reference, item, line }) => (
            <div key={`${key} ${reference}`}>
              <Value
                name={`reference in ${key}`}
                property={secrets.get(key) ?? { value: `\${${reference}}` }}
              />{" "}
              in <code>{key}</code>, <SourceLink namespace={namespace} item={item} line={line} />
            </div>
          ))}
        </Alert>
      )}
    </div>
  );
}
