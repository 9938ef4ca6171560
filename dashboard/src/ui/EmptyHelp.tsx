import { ClipboardCopy, EmptyState, EmptyStateBody } from "@patternfly/react-core";
import type { ComponentType, ReactNode } from "react";
import { API } from "../api/http";

/** A copyable command, with `$api` replaced by this server's API URL. */
export function CurlLine({ command }: { command: string }) {
  return (
    <ClipboardCopy isReadOnly isCode hoverTip="Copy" clickTip="Copied" textAriaLabel="Command">
      {command.replaceAll("$api", API.href.replace(/\/$/, ""))}
    </ClipboardCopy>
  );
}

/**
 * An empty state that explains the feature and how to start using it.
 *
 * @param curl an example command, in which `$api` stands for this server's API URL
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
