import { useParams } from "react-router";
import { Screen } from "../ui/Screen";
import { UrlTabs } from "../ui/UrlTabs";
import { useRouteName } from "../ui/useRouteName";
import { useCanOnService, useSettings } from "./api";
import { useInstances, type ServiceName } from "../api/instances";
import { HistoryTab } from "./HistoryTab";
import { Instances } from "./Instances";
import { OutageAlert } from "./OutageAlert";
import { ProtectedAlert } from "./Protected";
import { RegisterInstance } from "./RegisterInstance";
import { SettingsTab } from "./SettingsTab";
import { Subscribers } from "./Subscribers";
import { Weights } from "./Weights";
import "./services.css";

/** The page of one service: its instances, weights, subscribers and settings. */
export function ServicePage() {
  const { namespace = "" } = useParams();
  const service = useRouteName("ns/:namespace/services");
  return <ServiceTabs key={`${namespace}/${service}`} name={{ namespace, service }} />;
}

function ServiceTabs({ name }: { name: ServiceName }) {
  const { namespace, service } = name;
  const settings = useSettings(name);
  const list = useInstances(name, "", "all").data;
  const protection = list?.protected;
  const canWrite = useCanOnService("write", name);
  const about = [settings.data?.description, settings.data?.owner].filter(Boolean).join(" · ");
  return (
    <Screen
      title={service}
      breadcrumbs={[["Services", `/ns/${encodeURIComponent(namespace)}/services`]]}
      labels={about !== "" && <span className="muster-subtle">{about}</span>}
      actions={<RegisterInstance {...name} />}
    >
      <OutageAlert name={name} />
      {protection && <ProtectedAlert name={name} protection={protection} canEnd={canWrite} />}
      <UrlTabs
        label={`Service ${service}`}
        tabs={[
          { key: "instances", title: "Instances", content: () => <Instances name={name} /> },
          { key: "history", title: "History", content: () => <HistoryTab name={name} /> },
          { key: "weights", title: "Weights", content: () => <Weights name={name} /> },
          { key: "subscribers", title: "Subscribers", content: () => <Subscribers name={name} /> },
          { key: "settings", title: "Settings", content: () => <SettingsTab name={name} /> },
        ]}
      />
    </Screen>
  );
}
