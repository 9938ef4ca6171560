import { Label } from "@patternfly/react-core";
import { formatList } from "../../ui/numbers";
import type { Configuration } from "./api";
import { withheldSecrets } from "./matrix";

/** Marks a value of a partial configuration, because the application may get another one. */
export function Withheld({ configuration }: { configuration: Pick<Configuration, "ignored"> }) {
  const secrets = withheldSecrets(configuration);
  if (secrets.length === 0) return null;
  return (
    <small>
      <Label isCompact color="orange" title={`You may not reveal ${formatList(secrets)}`}>
        a secret may override this
      </Label>
    </small>
  );
}
