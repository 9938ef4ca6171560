import { Label } from "@patternfly/react-core";
import { useParams } from "react-router";
import { statusOf } from "../api/applications";
import { Allowed } from "../ui/Allowed";
import { ConfigStatus } from "../ui/ConfigStatus";
import { Loaded } from "../ui/Loaded";
import { NamespaceStatus } from "../ui/NamespaceStatus";
import { formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { UrlTabs } from "../ui/UrlTabs";
import { useRouteName } from "../ui/useRouteName";
import { useApplication } from "./api";
import "./applications.css";
import { LatestVerdict } from "./LatestVerdict";
import { ProcessesTab } from "./ProcessesTab";
import { Rejection } from "./Rejection";
import { Restarts } from "./Restarts";
import { Rollouts } from "./Rollouts";
import { TeamAccess } from "./TeamAccess";
import { TimelineTab } from "./TimelineTab";
import { Traffic } from "./traffic/Traffic";
import { ValuesTab } from "./values/ValuesTab";

/** One application: its status, rollouts and requests, its values, its processes and its timeline. */
export function ApplicationPage() {
  const { namespace = "" } = useParams();
  const name = useRouteName("ns/:namespace/applications");
  const query = useApplication(namespace, name);
  const found = query.data;
  const unhealthy = found?.counts.unhealthy ?? 0;
  return (
    <Screen
      title={name}
      breadcrumbs={[["Applications", `/ns/${encodeURIComponent(namespace)}/applications`]]}
      labels={
        <span className="application-labels">
          {found && <ConfigStatus status={statusOf(found)} />}
          {unhealthy > 0 && (
            <Label isCompact color="orange">
              {formatNumber(unhealthy)} unhealthy
            </Label>
          )}
          <NamespaceStatus name={namespace} />
        </span>
      }
      actions={
        found && (
          <Allowed verb="admin" on="/access">
            <TeamAccess namespace={namespace} application={found} />
          </Allowed>
        )
      }
    >
      <Loaded query={query}>
        {(application) => (
          <div className="application-page" key={`${namespace}/${name}`}>
            {application && <Rejection namespace={namespace} application={application} />}
            {application && (
              <div className="application-summary">
                <div className="application-stack">
                  {application.rollouts.length > 0 ? (
                    <Rollouts namespace={namespace} application={application} />
                  ) : (
                    <LatestVerdict namespace={namespace} app={name} />
                  )}
                  <Restarts namespace={namespace} application={application} />
                </div>
                <div className="application-stack">
                  <Traffic namespace={namespace} app={name} />
                </div>
              </div>
            )}
            <UrlTabs
              label="Application"
              tabs={[
                {
                  key: "values",
                  title: "Values",
                  // An unknown application would still get the namespace's defaults.
                  content: () => (
                    <ValuesTab namespace={namespace} app={name} application={application} />
                  ),
                },
                ...(application === null
                  ? []
                  : [
                      {
                        key: "instances",
                        title: (
                          <>
                            Processes{" "}
                            <Label isCompact>{formatNumber(application.counts.total)}</Label>
                          </>
                        ),
                        content: () => (
                          <ProcessesTab namespace={namespace} application={application} />
                        ),
                      },
                      {
                        key: "timeline",
                        title: "Timeline",
                        content: () => (
                          <TimelineTab namespace={namespace} application={application} />
                        ),
                      },
                    ]),
              ]}
            />
          </div>
        )}
      </Loaded>
    </Screen>
  );
}
