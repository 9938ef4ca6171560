import type { ReactNode } from "react";
import { Screen } from "../ui/Screen";
import { KINDS, primitiveAddress, type PrimitiveId, type PrimitiveKind } from "./kinds";

/** The layout that the pages of all primitives share. */
export function PrimitiveScreen({
  primitive: { namespace, name },
  kind,
  labels,
  actions,
  children,
}: {
  primitive: PrimitiveId;
  kind: PrimitiveKind;
  labels?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}) {
  return (
    <Screen
      title={name}
      breadcrumbs={[[KINDS[kind].name, primitiveAddress(namespace, kind)]]}
      labels={labels}
      actions={actions}
    >
      <div className="coordination-primitive">{children}</div>
    </Screen>
  );
}
