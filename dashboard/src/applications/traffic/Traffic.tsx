import { Alert, Skeleton } from "@patternfly/react-core";
import { lazy } from "react";
import { useProblems } from "../../api/problems";
import { Deferred } from "../../ui/Deferred";
import { ProblemAlert } from "../../ui/Loaded";
import { useTraffic } from "../api";
import { ServerText } from "../../ui/ServerText";

const TrafficChart = lazy(() => import("./TrafficChart"));

interface Props {
  readonly namespace: string;
  readonly app: string;
}

/** How the application's requests have fared, if its processes count them. */
export function Traffic(props: Props) {
  const { data, error } = useTraffic(props.namespace, props.app);
  if (error) return <ProblemAlert title="Could not load the request counts" problem={error} />;
  if (!data?.points.some(({ total }) => total)) return null;
  return (
    <>
      <FailingRequests {...props} />
      <Deferred fallback={<Skeleton height="17rem" screenreaderText="Loading the chart" />}>
        <TrafficChart {...props} traffic={data} />
      </Deferred>
    </>
  );
}

function FailingRequests({ namespace, app }: Props) {
  const problem = useProblems().data?.problems.find(
    (each) =>
      each.kind === "requests-failing" && each.namespace === namespace && each.subject === app,
  );
  return (
    problem && (
      <Alert
        isInline
        component="p"
        variant="danger"
        title={<ServerText text={problem.summary} />}
      />
    )
  );
}
