import type { ReactNode } from "react";
import { Screen } from "../ui/Page";
import { addressOf, KINDS, type Kind } from "./kinds";

/** Identifies a primitive of a given kind. */
export interface PageOf {
  readonly namespace: string;
  readonly name: string;
}

/** The layout that the pages of all primitives share. */
export function ThingScreen({
  of: { namespace, name },
  kind,
  labels,
  actions,
  children,
}: {
  of: PageOf;
  kind: Kind;
  labels?: ReactNode;
  actions?: ReactNode;
  children: ReactNode;
}) {
  return (
    <Screen
      title={name}
      trail={[[KINDS[kind].name, addressOf(namespace, kind)]]}
      labels={labels}
      actions={actions}
    >
      <div className="coordination-thing">{children}</div>
    </Screen>
  );
}
