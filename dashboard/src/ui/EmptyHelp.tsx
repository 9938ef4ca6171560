import { ClipboardCopy, EmptyState, EmptyStateBody } from "@patternfly/react-core";
import type { ComponentType, ReactNode } from "react";
import { useParams } from "react-router";
import { API, encodePath } from "../api/http";
import { useSignedIn } from "../api/me";
import { useDefaultNamespace } from "./useDefaultNamespace";
import { copyTips } from "./copyTips";

/** Encodes a name for the URL in a command, so that a shell interprets none of its characters. */
export function inCommand(name: string): string {
  return encodePath(name).replace(/[!'()*]/g, (each) => `%${each.charCodeAt(0).toString(16)}`);
}

/**
 * A copyable command. `$api` becomes this server's API URL, and `$ns` that of the current namespace.
 * If the user had to sign in, it sends the token that the command line uses.
 */
export function CurlLine({ command }: { command: string }) {
  const fallback = useDefaultNamespace() || "default";
  const { namespace = fallback } = useParams();
  const curl = useSignedIn() ? 'curl -H "Authorization: Bearer $MUSTER_TOKEN" ' : "curl ";
  return (
    <ClipboardCopy isReadOnly isCode {...copyTips()} textAriaLabel="Command">
      {command
        .replace(/(?<=^|; |\$\()curl /g, () => curl)
        .replaceAll("$ns", `$api/namespaces/${inCommand(namespace)}`)
        .replaceAll("$api", API.href.replace(/\/$/, ""))}
    </ClipboardCopy>
  );
}

/**
 * An empty state that explains the feature and how to start using it.
 *
 * @param curl an example command, for a {@link CurlLine}
 */
export function EmptyHelp({
  title,
  icon,
  curl,
  children,
}: {
  title: string;
  icon?: ComponentType;
  curl?: string;
  children: ReactNode;
}) {
  return (
    <EmptyState titleText={title} headingLevel="h2" {...(icon && { icon })}>
      <EmptyStateBody>
        {children}
        {curl !== undefined && <CurlLine command={curl} />}
      </EmptyStateBody>
    </EmptyState>
  );
}
