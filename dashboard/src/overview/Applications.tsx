import { Title } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { Link } from "react-router";
import { applicationsQuery } from "../api/applications";
import { applicationAddress } from "../ui/addresses";
import { ConfigStatus } from "../ui/ConfigStatus";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { ApplicationHealth, useWorstFirst } from "../ui/ApplicationHealth";

const SHOWN_MAX = 8;

/** Lists the first applications of a namespace, the worst first. */
export function Applications({ namespace }: { namespace: string }) {
  const query = useQuery(applicationsQuery(namespace));
  const worstFirst = useWorstFirst(namespace);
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
              {worstFirst(applications)
                .slice(0, SHOWN_MAX)
                .map((each) => (
                  <li key={each.name}>
                    <div className="overview-change">
                      <Link to={applicationAddress(namespace, each.name)}>{each.name}</Link>{" "}
                      <ApplicationHealth {...each} /> <ConfigStatus status={each.status} />
                    </div>
                    <span className="muster-subtle">
                      {formatCount(each.counts.total, "process", "processes")}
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
