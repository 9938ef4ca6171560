import { useParams } from "react-router";
import { useApplications } from "./effective/api";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { UrlTabs } from "../ui/UrlTabs";
import { useRouteName } from "../ui/useRouteName";
import "./applications.css";
import { InstancesTab } from "./InstancesTab";
import { PropertiesTab } from "./PropertiesTab";

/** One application: its properties across profiles and namespaces, and its instances. */
export function ApplicationPage() {
  const { namespace = "" } = useParams();
  const name = useRouteName("ns/:namespace/applications");
  const query = useApplications(namespace);
  return (
    <Screen
      title={name}
      breadcrumbs={[["Applications", `/ns/${encodeURIComponent(namespace)}/applications`]]}
    >
      <Loaded query={query}>
        {({ applications }) => {
          // An application without items of its own still gets the namespace's defaults.
          const application = applications.find((each) => each.name === name) ?? {
            name,
            profiles: [],
            items: [],
            files: [],
            loader: "UNKNOWN" as const,
          };
          const props = { namespace, application };
          return (
            <UrlTabs
              key={`${namespace}/${name}`}
              label="Application"
              tabs={[
                {
                  key: "properties",
                  title: "Properties",
                  content: () => <PropertiesTab {...props} />,
                },
                {
                  key: "instances",
                  title: "Instances",
                  content: () => <InstancesTab {...props} />,
                },
              ]}
            />
          );
        }}
      </Loaded>
    </Screen>
  );
}
