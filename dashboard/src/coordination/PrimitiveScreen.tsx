import type { ReactNode } from "react";
import { Screen } from "../ui/Screen";
import { primitiveAddress, KINDS, type PrimitiveKind } from "./kinds";

/** Identifies a primitive of a given kind. */
export interface PrimitiveId {
  readonly namespace: string;
  readonly name: string;
}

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
