import {
  FormHelperText,
  HelperText,
  HelperTextItem,
  type HelperTextItemProps,
} from "@patternfly/react-core";
import type { ReactNode } from "react";

/** Helper text below a form field. */
export function Hint({
  variant = "default",
  children,
}: {
  variant?: HelperTextItemProps["variant"];
  children: ReactNode;
}) {
  return (
    <FormHelperText>
      <HelperText>
        <HelperTextItem variant={variant}>{children}</HelperTextItem>
      </HelperText>
    </FormHelperText>
  );
}
