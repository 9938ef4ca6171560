import { Alert } from "@patternfly/react-core";
import type { Schemas } from "../api/http";

/** What a process or a rollout reports about the keys that are not in use. */
type Report = Partial<
  Pick<Schemas["ApplicationProcess"], "restartKeys" | "buildKeys" | "overriddenKeys" | "unreadKeys">
>;

interface KeyList {
  readonly title: string;
  readonly variant: "warning" | "info";
  readonly keysOf: (report: Report) => readonly Schemas["UnreadKey"][];
}

const plain = (keys: readonly string[] = []) => keys.map((key) => ({ key }));

const LISTS: readonly KeyList[] = [
  {
    title: "Keys that need a restart",
    variant: "warning",
    keysOf: ({ restartKeys, buildKeys }) =>
      plain(restartKeys?.filter((key) => !buildKeys?.includes(key))),
  },
  {
    title: "Keys that only a new build can apply",
    variant: "warning",
    keysOf: ({ buildKeys }) => plain(buildKeys),
  },
  {
    title: "Changed keys that have not been read so far",
    variant: "info",
    keysOf: ({ unreadKeys = [] }) => unreadKeys,
  },
  {
    title: "Keys that a higher source overrides",
    variant: "info",
    keysOf: ({ overriddenKeys }) => plain(overriddenKeys),
  },
];

/** Lists the keys whose values from Muster are not in use, by cause. */
export function KeyAlerts<T extends Report>({
  reports,
  name,
}: {
  reports: readonly T[];
  /** Names those that report a key. */
  name?: (reporters: readonly T[]) => string;
}) {
  return LISTS.map(({ title, variant, keysOf }) => {
    const similar = new Map(reports.flatMap(keysOf).map((each) => [each.key, each.similar]));
    const reporters = (key: string) =>
      reports.filter((report) => keysOf(report).some((each) => each.key === key));
    return (
      similar.size > 0 && (
        <Alert key={title} isInline component="p" variant={variant} title={title}>
          <ul aria-label={title}>
            {[...similar.keys()].sort().map((key) => (
              <li key={key}>
                <code>{key}</code>
                {name && ` in ${name(reporters(key))}`}
                {similar.get(key) && (
                  <>
                    . Did you mean <code>{similar.get(key)}</code>?
                  </>
                )}
              </li>
            ))}
          </ul>
        </Alert>
      )
    );
  });
}
