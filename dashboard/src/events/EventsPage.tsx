import { useCan } from "../api/permissions";
import { Screen } from "../ui/Screen";
import { UrlTabs } from "../ui/UrlTabs";
import { useReadableNamespaces } from "./api";
import { Audit } from "./Audit";
import { ConfigChanges } from "./ConfigChanges";
import "./events.css";
import { AdminActions } from "./AdminActions";
import { LiveTail } from "./LiveTail";

/** Live events, configuration releases and the audit log. */
export function EventsPage() {
  const canAudit = useCan("admin", "/audit");
  const readable = useReadableNamespaces();
  return (
    <Screen lists="/namespaces" title="Events">
      <UrlTabs
        label="Events"
        tabs={[
          { key: "live", title: "Live", content: () => <LiveTail /> },
          {
            key: "configs",
            title: "Configuration changes",
            isHidden: readable?.length === 0,
            content: () => <ConfigChanges />,
          },
          { key: "audit", title: "Audit log", isHidden: !canAudit, content: () => <Audit /> },
          {
            key: "force",
            title: "Admin actions",
            isHidden: !canAudit,
            content: () => <AdminActions />,
          },
        ]}
      />
    </Screen>
  );
}
