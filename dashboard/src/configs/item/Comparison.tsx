import { CodeDiff } from "../../ui/code/Code";
import { Loaded } from "../../ui/Loaded";
import { formatBytes } from "../../ui/numbers";
import {
  hasContent,
  useContent,
  useDifference,
  type ChangedKey,
  type Metadata,
  type Release,
} from "./api";
import type { ItemId } from "../../api/items";
import { ChangedKeys } from "./ChangedKeys";
import type { Content } from "../../ui/pending/content";
import { languageOf } from "../formats";
import { labelsText } from "./labels";
import { Secret } from "./Secret";

/** Compares the properties, metadata and text of two releases. */
export function Comparison(props: {
  id: ItemId;
  /** Undefined if `to` is the oldest retained release. */
  from: Release | undefined;
  to: Release;
}) {
  const { id, from, to } = props;
  return (
    <Secret id={id} isSecret={from?.secret === true || to.secret === true}>
      <ReleaseDiff {...props} />
    </Secret>
  );
}

function ReleaseDiff({ id, from, to }: { id: ItemId; from: Release | undefined; to: Release }) {
  const before = useContent(id, from);
  const after = useContent(id, to);
  const difference = useDifference(id, from?.release ?? 0, to.release);
  const contentType = hasContent(to) ? to.contentType : (from?.contentType ?? "");
  const metadata = metadataKeys(from, to);
  const keys = difference.data?.keys ?? [];
  const note = difference.isPlaceholderData ? undefined : difference.data?.note;
  return (
    <>
      <ChangedKeys
        keys={difference.data?.keys || metadata.length > 0 ? [...metadata, ...keys] : undefined}
      />
      <Loaded query={before}>
        {(old) => (
          <Loaded query={after}>
            {(now) =>
              old.text === undefined || now.text === undefined ? (
                <p>
                  {describeContent(old)} → {describeContent(now)}
                </p>
              ) : note !== undefined || old.text === now.text ? (
                <p className="muster-subtle">{note ?? "No content changes."}</p>
              ) : (
                <CodeDiff
                  before={{ title: titleOf(from), text: old.text }}
                  after={{ title: titleOf(to), text: now.text }}
                  language={languageOf(contentType, id.name)}
                />
              )
            }
          </Loaded>
        )}
      </Loaded>
    </>
  );
}

function titleOf(release: Release | undefined): string {
  if (release === undefined) return "No earlier release";
  return `Release ${release.release}${hasContent(release) ? "" : " (deleted)"}`;
}

function describeContent({ revision, size, contentType }: Content): string {
  return revision === 0 ? "no content" : `${formatBytes(size)} of ${contentType}`;
}

function metadataKeys(from: Release | undefined, to: Release): ChangedKey[] {
  if (!hasContent(to) || !hasContent(from)) return [];
  const texts = ({ owner, description, labels }: Metadata) =>
    [
      ["owner", owner],
      ["description", description],
      ["labels", labelsText(labels)],
    ] as const;
  const after = new Map(texts(to));
  return texts(from).flatMap(([name, old]) => {
    const now = after.get(name) ?? "";
    if (old === now) return [];
    const toValue = (value: string) => (value === "" ? {} : { value, kind: "string" });
    return [
      {
        key: `(${name})`,
        change: old === "" ? "added" : now === "" ? "removed" : "changed",
        before: toValue(old),
        after: toValue(now),
      } as ChangedKey,
    ];
  });
}
