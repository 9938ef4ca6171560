import { Alert, Button, Title } from "@patternfly/react-core";
import type { AllNodes, ClusterStatus } from "../api/cluster";
import { Loaded } from "../ui/Loaded";
import { formatList, formatNumber } from "../ui/numbers";
import { useDigests } from "./api";
import { verdictOf, type Verdict } from "./compare";

/** Digests load automatically up to this data size. Above it, the user must request them. */
const AUTO_COMPARE_BYTES_MAX = 64 * 2 ** 20;

const VARIANTS = {
  agree: "success",
  differ: "danger",
  "other positions": "info",
  alone: "warning",
} as const satisfies Record<Verdict, string>;

/**
 * Compares the members' state digests on demand. The members also do this continuously themselves.
 */
export function ConsistencyCheck({ status }: { status: ClusterStatus }) {
  const digests = useDigests(status, status.dataBytes <= AUTO_COMPARE_BYTES_MAX);
  const isRequested = digests.isFetching || digests.data !== undefined || digests.isError;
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
          {isRequested ? "Compare again" : "Compare"}
        </Button>
      </div>
      <p className="muster-subtle">
        Members at the same log index must have identical state. They compare checksums
        continuously, and a member that diverges shuts down.
      </p>
      {isRequested && (
        <Loaded query={digests}>{(digests) => <DigestComparison digests={digests} />}</Loaded>
      )}
    </section>
  );
}

/** Enough to see which members differ. The verdict compares the whole digests. */
const DIGEST_CHARS = 12;

function DigestComparison({ digests }: { digests: AllNodes }) {
  const verdict = verdictOf(digests);
  return (
    <>
      <Alert
        component="p"
        isInline
        isPlain
        variant={
          verdict === "agree" && digests.silentNodes.length > 0 ? "warning" : VARIANTS[verdict]
        }
        title={describeVerdict(verdict, digests)}
      />
      <ul className="cluster-digests" aria-label="Digests">
        {digests.nodes.map(({ name, digest }) => (
          <li key={name}>
            {name} at index {digest === undefined ? "…" : formatNumber(digest.applied)}{" "}
            <code title={digest?.sha256}>{digest?.sha256.slice(0, DIGEST_CHARS)}</code>
          </li>
        ))}
      </ul>
    </>
  );
}

function describeVerdict(verdict: Verdict, { nodes, silentNodes }: AllNodes): string {
  const unresponsive =
    silentNodes.length === 0 ? "" : `; ${formatList(silentNodes)} did not respond`;
  const names = formatList(nodes.map(({ name }) => name));
  switch (verdict) {
    case "agree":
      return `${names} have the same state${unresponsive}`;
    case "differ":
      return `State mismatch: see docs/operations/cluster.md for recovery${unresponsive}`;
    case "other positions":
      return `Inconclusive: writes are in progress and members responded at different log indexes${unresponsive}`;
    case "alone":
      return `Inconclusive: only ${names} responded`;
  }
}
