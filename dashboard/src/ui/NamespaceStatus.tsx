import { currentFreeze, useNamespaces } from "../api/namespaces";
import { NamespaceLabels } from "./NamespaceLabels";
import { useNow } from "./time";

/** {@link NamespaceLabels} for a screen that knows only the namespace's name. */
export function NamespaceStatus({ name }: { name: string }) {
  const namespace = useNamespaces().data?.find((each) => each.name === name);
  return namespace && <NamespaceLabels namespace={namespace} />;
}

/** Returns why the namespace accepts only change requests now, or undefined if it accepts writes. */
export function useReviewReason(name: string): string | undefined {
  const now = useNow();
  const namespace = useNamespaces().data?.find((each) => each.name === name);
  const freeze = namespace && currentFreeze(namespace, now);
  if (freeze) return `${name} is frozen${freeze.reason && `: ${freeze.reason}`}`;
  return namespace?.approvals ? `${name} requires review` : undefined;
}
