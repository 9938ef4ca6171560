import { Alert, ExpandableSection, Label } from "@patternfly/react-core";
import { counted } from "../ui/numbers";
import type { Configuration } from "./api";
import { Place } from "./Place";

/** What a configuration is made of, the lowest layer first, and what is missing in it. */
export function Made({ configuration }: { configuration: Configuration }) {
  const { namespace, layers, ignored, unresolved } = configuration;
  return (
    <div className="effective-made">
      <ol className="effective-layers" aria-label="Layers, lowest precedence first">
        {layers.map(({ item, why }, index) => (
          <li key={`${item} ${index}`}>
            <Place namespace={namespace} item={item} />{" "}
            <Label isCompact variant="outline">
              {why}
            </Label>
          </li>
        ))}
      </ol>
      {ignored.length > 0 && (
        <ExpandableSection toggleText={counted(ignored.length, "ignored item")}>
          {ignored.map(({ item, reason }) => (
            <div key={item}>
              <Place namespace={namespace} item={item} />{" "}
              <span className="muster-subtle">{reason}</span>
            </div>
          ))}
        </ExpandableSection>
      )}
      {unresolved.length > 0 && (
        <Alert
          isInline
          isExpandable
          variant="warning"
          component="h2"
          title={counted(unresolved.length, "unresolved reference")}
        >
          <p>Clients receive these unchanged and may resolve them from their environment.</p>
          {unresolved.map(({ key, reference, item, line }) => (
            <div key={`${key} ${reference}`}>
              <code>{`\${${reference}}`}</code> in <code>{key}</code>,{" "}
              <Place namespace={namespace} item={item} line={line} />
            </div>
          ))}
        </Alert>
      )}
    </div>
  );
}
