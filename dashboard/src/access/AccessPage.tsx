import { Alert } from "@patternfly/react-core";
import { useMe } from "../api/me";
import { Screen } from "../ui/Screen";
import { UrlTabs } from "../ui/UrlTabs";
import "./access.css";
import { AccessCheck } from "./AccessCheck";
import { Roles } from "./Roles";
import { Tokens } from "./Tokens";
import { Users } from "./Users";

/** Manages tokens, users and roles. */
export function AccessPage() {
  const authMode = useMe().data?.lets;
  return (
    <Screen title="Access">
      {authMode === "this-machine" && (
        <Alert
          isInline
          component="p"
          variant="info"
          title="Authentication is not required on localhost"
        >
          This node listens on loopback only. Nodes that listen on other addresses require
          authentication.
        </Alert>
      )}
      {authMode === "everybody" && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title="Authentication is disabled: every client has full access"
        >
          Remove <code>muster.insecure.no-tokens</code> to require authentication.
        </Alert>
      )}
      <UrlTabs
        label="Access"
        tabs={[
          { key: "tokens", title: "Tokens", content: () => <Tokens /> },
          { key: "users", title: "Users", content: () => <Users /> },
          { key: "roles", title: "Roles", content: () => <Roles /> },
          { key: "ask", title: "Check access", content: () => <AccessCheck /> },
        ]}
      />
    </Screen>
  );
}
