import { Alert, AlertActionLink } from "@patternfly/react-core";
import { useState } from "react";
import { resourceIn, useCan } from "../../api/permissions";
import { formatList } from "../../ui/numbers";
import type { ConfigSelection, Configuration } from "./api";
import { AppNamedLayersDialog } from "./AppNamedLayersDialog";

/**
 * Lists the root files named after the application, such as `cart.yml`, that the namespace's
 * `appNamedLayers` setting would merge into this configuration.
 */
export function AppNamedLayers({
  configuration,
  selection,
}: {
  configuration: Pick<Configuration, "namespace" | "ignored">;
  selection: ConfigSelection;
}) {
  const [isOpen, setOpen] = useState(false);
  const mayPreview = useCan("read", resourceIn(configuration.namespace, "configs"));
  const items = new Set(configuration.ignored.filter(({ optIn }) => optIn).map(({ item }) => item));
  return (
    <>
      {items.size > 0 && (
        <Alert
          isInline
          component="p"
          variant="info"
          title="Application-named layers are disabled in this namespace"
          actionLinks={
            mayPreview && (
              <AlertActionLink onClick={() => setOpen(true)}>Preview changes</AlertActionLink>
            )
          }
        >
          Enabling them adds {formatList([...items])} to this configuration.
        </Alert>
      )}
      {isOpen && (
        <AppNamedLayersDialog
          namespace={configuration.namespace}
          initial={selection}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}
