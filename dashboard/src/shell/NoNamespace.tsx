import { Link } from "react-router";
import { Screen } from "../ui/Screen";
import { EmptyHelp, inCommand } from "../ui/EmptyHelp";

/** The page for a URL whose namespace does not exist. */
export function NoNamespace({ name }: { name: string }) {
  return (
    <Screen title={name} breadcrumbs={[["Namespaces", "/namespaces"]]}>
      <EmptyHelp
        title="Namespace not found"
        curl={`curl -X PUT $api/namespaces/${inCommand(name)}`}
      >
        It may have been deleted. <Link to="/namespaces">View all namespaces</Link>, or create it:
      </EmptyHelp>
    </Screen>
  );
}
