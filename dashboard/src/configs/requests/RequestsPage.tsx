import { Switch } from "@patternfly/react-core";
import { useMemo } from "react";
import { Link, useParams } from "react-router";
import { resourceIn } from "../../api/permissions";
import { requestAddress } from "../../ui/addresses";
import { Loaded } from "../../ui/Loaded";
import { formatNumber } from "../../ui/numbers";
import { Screen } from "../../ui/Screen";
import { EmptyHelp } from "../../ui/EmptyHelp";
import { RelativeTime } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import { useRollouts } from "../../api/rollouts";
import "../configs.css";
import { displayName, useRequests, type Request } from "./api";
import { RequestState } from "./RequestState";

/** The change requests of a namespace. */
export function RequestsPage() {
  const { namespace = "" } = useParams();
  const [stateFilter, setStateFilter] = useUrlState("shown", "open");
  const requests = useRequests(namespace, stateFilter === "open");
  const rollouts = useRollouts(namespace);
  const rolloutOf = useMemo(
    () => new Map([...(rollouts?.values() ?? [])].map((rollout) => [rollout.request, rollout])),
    [rollouts],
  );
  const columns = useMemo<Column<Request>[]>(
    () => [
      {
        name: "Request",
        width: "minmax(10rem, 2fr)",
        cell: ({ number, message, items }) => (
          <Link to={requestAddress(namespace, number)} title={items.join("\n")}>
            {number} · {message || items.join(", ")}
          </Link>
        ),
      },
      {
        name: "Items",
        width: "5rem",
        wideOnly: true,
        cell: ({ itemCount }) => formatNumber(itemCount),
      },
      {
        name: "State",
        width: "minmax(7rem, 14rem)",
        cell: (request) => (
          <RequestState request={request} rollout={rolloutOf.get(request.number)} />
        ),
      },
      {
        name: "Approved by",
        width: "minmax(7rem, 1fr)",
        wideOnly: true,
        cell: ({ approvals }) => approvals.map(({ by }) => displayName(by)).join(", "),
      },
      { name: "Author", width: "minmax(5rem, 1fr)", wideOnly: true, cell: ({ author }) => author },
      {
        name: "Updated",
        width: "9rem",
        wideOnly: true,
        cell: ({ modified }) => <RelativeTime at={modified} />,
      },
    ],
    [namespace, rolloutOf],
  );
  return (
    <Screen
      lists={resourceIn(namespace, "configs")}
      title="Change requests"
      actions={
        <Switch
          id="requests-ended"
          label="Show closed requests"
          isChecked={stateFilter !== "open"}
          onChange={(_, checked) => setStateFilter(checked ? "all" : "open")}
        />
      }
    >
      <Loaded query={requests}>
        {({ requests: rows, next }) =>
          rows.length === 0 ? (
            <EmptyHelp
              title={stateFilter === "open" ? "No open change requests" : "No change requests"}
              curl={`curl -X POST '$api/namespaces/${namespace}/change-requests?author=ann' -H 'Content-Type: application/json' -d '{"changes": [{"item": "app.yaml", "content": "a: 1"}]}'`}
            >
              A change request lets you review, group or schedule changes. Create one when you
              publish a change, or with the API:
            </EmptyHelp>
          ) : (
            <>
              <VirtualTable
                label="Change requests"
                rows={rows}
                columns={columns}
                keyOf={({ number }) => String(number)}
              />
              {next !== undefined && (
                <p className="config-count">
                  Showing the newest {formatNumber(rows.length)} requests.
                </p>
              )}
            </>
          )
        }
      </Loaded>
    </Screen>
  );
}
