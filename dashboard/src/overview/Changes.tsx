import { Title } from "@patternfly/react-core";
import { Link } from "react-router";
import { describeRelease, type ConfigChange } from "../api/changes";
import { itemAddress } from "../ui/addresses";
import { Loaded } from "../ui/Loaded";
import { RelativeTime } from "../ui/time";
import { useLastChanges } from "./api";

/** Lists the most recent releases. */
export function Changes() {
  const changes = useLastChanges();
  return (
    <section>
      <div className="overview-title">
        <Title headingLevel="h2" size="lg">
          Recent releases
        </Title>
        <Link to="/events?tab=configs">View all</Link>
      </div>
      <Loaded query={changes}>
        {(found) =>
          found.length === 0 ? (
            <p className="muster-subtle">No releases yet.</p>
          ) : (
            <ul className="overview-changes">
              {found.map((change) => (
                <Change key={`${change.namespace}/${change.name}/${change.release}`} {...change} />
              ))}
            </ul>
          )
        }
      </Loaded>
    </section>
  );
}

function Change(change: ConfigChange) {
  return (
    <li>
      <div className="overview-change">
        <Link to={itemAddress(change.namespace, change.name)}>
          {change.namespace}/{change.name}
        </Link>{" "}
        {describeRelease(change)}
        {change.author !== "" && (
          <>
            {" by "}
            <strong>{change.author}</strong>
          </>
        )}
        {change.message !== "" && <p className="muster-message muster-subtle">{change.message}</p>}
      </div>
      <span className="muster-subtle">
        <RelativeTime at={change.at} />
      </span>
    </li>
  );
}
