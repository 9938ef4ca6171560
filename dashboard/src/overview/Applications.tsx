import { Title } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "react-router";
import { applicationsQuery } from "../api/applications";
import { applicationAddress } from "../ui/addresses";
import { byStatus, ConfigStatus } from "../ui/ConfigStatus";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";

const SHOWN_MAX = 8;

/** Lists the first applications of a namespace, the worst status first. */
export function Applications({ namespace }: { namespace: string }) {
  const query = useQuery(applicationsQuery(namespace));
  const total = query.data?.applications.length ?? 0;
  return (
    <section>
      <div className="overview-title">
        <Title headingLevel="h2" size="lg">
          Applications in {namespace}
        </Title>
        <Link to={`/ns/${encodeURIComponent(namespace)}/applications`}>
          View all{total > SHOWN_MAX && ` ${formatNumber(total)}`}
        </Link>
      </div>
      <Loaded query={query}>
        {({ applications }) =>
          total === 0 ? (
            <p className="muster-subtle">No application has a file or has read one yet.</p>
          ) : (
            <ul className="overview-changes" aria-label={`Applications in ${namespace}`}>
              {applications
                .toSorted(byStatus)
                .slice(0, SHOWN_MAX)
                .map(({ name, status, counts }) => (
                  <li key={name}>
                    <div className="overview-change">
                      <Link to={applicationAddress(namespace, name)}>{name}</Link>{" "}
                      <ConfigStatus status={status} />
                    </div>
                    <span className="muster-subtle">
                      {formatCount(counts.total, "process", "processes")}
                    </span>
                  </li>
                ))}
            </ul>
          )
        }
      </Loaded>
    </section>
  );
}
