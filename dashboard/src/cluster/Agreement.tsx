import { Alert, Button, Title } from "@patternfly/react-core";
import type { AllNodes, ClusterStatus } from "../api/cluster";
import { Loaded } from "../ui/Loaded";
import { listed, whole } from "../ui/numbers";
import { useDigests } from "./api";
import { verdictOf, type Verdict } from "./compare";

/** Digests load automatically up to this data size. Above it, the user must request them. */
const AT_ONCE_BYTES_MAX = 64 * 2 ** 20;

const VARIANTS = {
  agree: "success",
  differ: "danger",
  "other positions": "info",
  alone: "warning",
} as const satisfies Record<Verdict, string>;

/**
 * Compares the members' state digests on demand. The members also do this continuously themselves.
 */
export function Agreement({ status }: { status: ClusterStatus }) {
  const digests = useDigests(status.dataBytes <= AT_ONCE_BYTES_MAX);
  const isAsked = digests.isFetching || digests.data !== undefined || digests.isError;
  return (
    <section>
      <div className="cluster-title">
        <Title headingLevel="h2" size="lg">
          Consistency check
        </Title>
        <Button
          variant="secondary"
          size="sm"
          isLoading={digests.isFetching}
          isDisabled={digests.isFetching}
          onClick={() => void digests.refetch()}
        >
          {isAsked ? "Compare again" : "Compare"}
        </Button>
      </div>
      <p className="muster-subtle">
        Members at the same log index must have identical state. They compare checksums
        continuously, and a member that diverges shuts down.
      </p>
      {isAsked && <Loaded query={digests}>{(found) => <Compared found={found} />}</Loaded>}
    </section>
  );
}

function Compared({ found }: { found: AllNodes }) {
  const verdict = verdictOf(found);
  return (
    <>
      <Alert
        component="p"
        isInline
        isPlain
        variant={
          verdict === "agree" && found.silentNodes.length > 0 ? "warning" : VARIANTS[verdict]
        }
        title={sentence(verdict, found)}
      />
      <ul className="cluster-digests" aria-label="Digests">
        {found.nodes.map(({ name, digest }) => (
          <li key={name}>
            {name} at index {digest === undefined ? "…" : whole(digest.applied)}{" "}
            <code>{digest?.sha256}</code>
          </li>
        ))}
      </ul>
    </>
  );
}

function sentence(verdict: Verdict, { nodes, silentNodes }: AllNodes): string {
  const silent = silentNodes.length === 0 ? "" : `; ${listed(silentNodes)} did not respond`;
  const names = listed(nodes.map(({ name }) => name));
  switch (verdict) {
    case "agree":
      return `${names} have the same state${silent}`;
    case "differ":
      return `State mismatch: see docs/operations.md for recovery${silent}`;
    case "other positions":
      return `Inconclusive: writes are in progress and members responded at different log indexes${silent}`;
    case "alone":
      return `Inconclusive: only ${names} responded`;
  }
}
