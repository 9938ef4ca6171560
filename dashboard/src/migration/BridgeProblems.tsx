import { Alert, List, ListItem } from "@patternfly/react-core";
import { formatCount, formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import type { Bridge } from "./api";

/** A bridge's errors, and the instances and keys that it cannot copy. */
export function BridgeProblems({ bridge }: { bridge: Bridge }) {
  const { name, type, retainSeconds, status } = bridge;
  const { error, lastSuccessMillis, retainedUntilMillis, config } = status;
  return (
    <>
      {error !== undefined && (
        <Alert
          isInline
          component="p"
          variant={status.state === "paused" ? "warning" : "danger"}
          title={`${name}: ${error}`}
        >
          {lastSuccessMillis !== undefined && (
            <p>
              Last worked <RelativeTime at={lastSuccessMillis} />.
            </p>
          )}
          {status.state === "failing" && retainSeconds === 0 && status.imported > 0 && (
            <p>Its copies in this cluster do not expire.</p>
          )}
          {retainedUntilMillis !== undefined && status.imported > 0 && (
            <p>
              Its copies in this cluster expire <RelativeTime at={retainedUntilMillis} />.
            </p>
          )}
        </Alert>
      )}
      <Problems
        title={
          type === "kubernetes"
            ? `${name}: ${formatCount(status.problemsTotal, "problem")}`
            : `${name}: ${formatCount(status.problemsTotal, "instance")} not copied`
        }
        lines={status.problems.map(({ service, id, detail }) => `${service}/${id}: ${detail}`)}
        total={status.problemsTotal}
      />
      <Problems
        title={`${name}: copies remain on the other side`}
        lines={status.cleanup.flatMap((each) => (each.error ? `${each.url}: ${each.error}` : []))}
      />
      {config?.error !== undefined && (
        <Alert
          isInline
          component="p"
          variant="danger"
          title={`${name}: configuration is not followed`}
        >
          {config.error}
        </Alert>
      )}
      {config && (
        <Problems
          title={`${name}: ${formatCount(config.problemCount, "key")} not followed`}
          lines={config.problems.map(({ item, reason }) => `${item}: ${reason}`)}
          total={config.problemCount}
        />
      )}
    </>
  );
}

export function Problems({
  title,
  lines,
  total = lines.length,
}: {
  title: string;
  lines: readonly string[];
  total?: number;
}) {
  return (
    total > 0 && (
      <Alert isInline component="p" variant="warning" title={title}>
        {lines.length > 0 && (
          <List className="migration-problems">
            {lines.map((line) => (
              <ListItem key={line}>{line}</ListItem>
            ))}
            {total > lines.length && (
              <ListItem>And {formatNumber(total - lines.length)} more.</ListItem>
            )}
          </List>
        )}
      </Alert>
    )
  );
}
