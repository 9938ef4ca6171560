import type { Source } from "../../api/sources";

type Remote = Pick<Source, "url" | "ref" | "folder" | "exclude">;
type Mirror = Remote &
  Pick<Source, "into" | "drift"> & { repositories: (Remote & { name: string })[] };

/** Describes an item's file in Git. Returns undefined if the source does not manage the item. */
export function gitNoticeOf(
  source: Mirror,
  { name, exists, isSecret }: { name: string; exists: boolean; isSecret: boolean },
): { title: string; text: string } | undefined {
  const { into, drift, repositories } = source;
  if (repositories.length > 0 && name === ".muster-repositories") {
    return {
      title: "This item comes from the Git source",
      text: "It lists the source's repositories. Edit the source to change them.",
    };
  }
  const further = repositories.find((repository) => name.startsWith(`@${repository.name}/`));
  const { url, ref, folder, exclude } = further ?? source;
  const prefix = further ? `@${further.name}/` : into && `${into}/`;
  if (!name.startsWith(prefix)) return undefined;
  const file = (folder === "" ? "" : `${folder}/`) + name.slice(prefix.length);
  const place = `${file} on ${ref === "HEAD" ? "the default branch" : ref} of ${url}`;
  const next = `${exclude.length > 0 ? "Unless the source excludes it, the" : "The"} next commit that changes this file`;
  // Drift omits secrets, so it does not tell whether a secret has a file.
  if (isSecret) {
    return {
      title: "This secret may come from Git",
      text: `${next} overwrites it, if there is a file ${place}.`,
    };
  }
  const change = drift.find(({ item }) => item === name)?.change;
  return (exists ? change === "added" : change !== "deleted")
    ? {
        title: "This item is not in Git",
        text: `It stays as drift until you add ${place}. Reapplying the commit deletes it.`,
      }
    : {
        title: "This item comes from Git",
        text: `It mirrors ${place}. ${next} overwrites edits made here.`,
      };
}
