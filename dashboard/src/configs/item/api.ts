import { queryOptions, useQuery, useQueryClient, keepPreviousData } from "@tanstack/react-query";
import { ApiProblem, apiUrl, call, get, getBytes, type Schemas } from "../../api/http";
import { AUTHOR } from "../../ui/stored";
import { showWarnings } from "../../ui/warnings";
import {
  decodeItem,
  EDITABLE_BYTES_MAX,
  encode,
  NO_CONTENT,
  type Content,
} from "../../ui/pending/content";
import type { TextDraft } from "../../ui/pending/store";
import { itemPath, segmentOf, type ItemId } from "../../api/items";

export type Release = Schemas["ReleaseSummary"];
export type ChangedKey = Schemas["PropertyDiff"];
export type Metadata = Pick<Release, "owner" | "description" | "labels">;

/** A validation error. `item` is set if an existing item violates a new schema. */
export type Problem = Schemas["ValidationError"] & { readonly item?: string };

export type Difference = Schemas["Diff"];

const ITEM = "namespaces/{namespace}/configs/{item}";

/** Covers the largest history that a namespace can retain. */
const RELEASES_MAX = 1000;

export function keyOf({ namespace, name }: ItemId): string {
  return `${namespace}/${name}`;
}

/** Returns the download URL of the item's content. */
export function urlOf(id: ItemId): string {
  return apiUrl("GET", ITEM, { path: itemPath(id) });
}

/** Returns the validation errors in an error response. */
export function problemsOf(problem: unknown): readonly Problem[] {
  const problems = problem instanceof ApiProblem ? problem.body.problems : undefined;
  return Array.isArray(problems) ? (problems as Problem[]) : [];
}

function releasesQuery(id: ItemId) {
  return queryOptions({
    queryKey: ["configs", "releases", id.namespace, id.name],
    queryFn: async ({ signal }) => {
      try {
        const history = await get("namespaces/{namespace}/history/{item}", {
          path: itemPath(id),
          signal,
          query: { limit: RELEASES_MAX },
        });
        return history.releases;
      } catch (problem) {
        if (problem instanceof ApiProblem && problem.code === "unknown-item") return [];
        throw problem;
      }
    },
    meta: { watches: [`/history/${id.namespace}/${segmentOf(id.name)}`] },
  });
}

/** Lists an item's releases, newest first. The list is empty if the item never existed. */
export function useReleases(id: ItemId) {
  return useQuery(releasesQuery(id));
}

export function hasContent(release: Release | undefined): release is Release {
  return release !== undefined && release.action !== "deleted";
}

function contentKey({ namespace, name }: ItemId, revision: number) {
  return ["configs", "content", namespace, name, revision] as const;
}

function contentQuery(id: ItemId, release: Release | undefined) {
  return queryOptions({
    queryKey: contentKey(id, release?.revision ?? 0),
    queryFn: async ({ signal }): Promise<Content> => {
      if (!hasContent(release)) return NO_CONTENT;
      const { revision, contentType, size } = release;
      if (size > EDITABLE_BYTES_MAX) return { revision, contentType, size, lineBreak: "\n" };
      const bytes = await getBytes(ITEM, {
        path: itemPath(id),
        signal,
        query: { release: release.release },
      });
      return { revision, size, ...decodeItem(bytes.data, contentType) };
    },
    // Releases are immutable.
    staleTime: Infinity,
  });
}

/** Fetches the content of a release. The previous content stays while it loads. */
export function useContent(id: ItemId, release: Release | undefined) {
  return useQuery({ ...contentQuery(id, release), placeholderData: keepPreviousData });
}

/** Validates a draft and compares it with the published content. */
export function useDraftPreview(id: ItemId, draft: TextDraft | undefined) {
  return useQuery({
    queryKey: ["configs", "draft", id.namespace, id.name, draft?.contentType, draft?.text],
    queryFn: async ({ signal }) => {
      if (draft === undefined) return null;
      const response = await call("POST", "namespaces/{namespace}/diff/{item}", {
        path: itemPath(id),
        signal,
        body: encode(draft.text, draft.base.lineBreak),
        headers: { "Content-Type": draft.contentType },
      });
      return response.data;
    },
    enabled: draft !== undefined,
    placeholderData: keepPreviousData,
    gcTime: 10_000,
  });
}

/** Compares two releases. Release 0 stands for no content. */
export function useDifference(id: ItemId, from: number, to: number) {
  return useQuery({
    queryKey: ["configs", "difference", id.namespace, id.name, from, to],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/diff/{item}", {
        path: itemPath(id),
        signal,
        query: { from, to },
      }),
    placeholderData: keepPreviousData,
  });
}

/** Returns the write operations on an item. Each fails if the item changed concurrently. */
export function useItemWrites(id: ItemId) {
  const client = useQueryClient();

  const path = itemPath(id);
  const write = async <T>(sent: Promise<{ data: T }>) => {
    const { data } = await sent;
    showWarnings(data);
    return data;
  };
  const readReleases = () => client.invalidateQueries({ queryKey: releasesQuery(id).queryKey });
  const writeAndRead = (sent: Promise<{ data: unknown }>) => write(sent).then(readReleases);

  return {
    saveMetadata: (metadata: Metadata, newest: Release, allow: string | undefined) =>
      writeAndRead(
        call("PUT", "namespaces/{namespace}/metadata/{item}", {
          path,
          query: { author: AUTHOR.get(), allow },
          ifRevision: newest.revision,
          body: metadata,
        }),
      ),

    /** Deletes the item if it is still at this revision. */
    remove: (ifRevision: number, allow: string | undefined) =>
      writeAndRead(
        call("DELETE", ITEM, { path, query: { author: AUTHOR.get(), allow }, ifRevision }),
      ),
  };
}

/** Compares two contents, ignoring their revisions. */
export function isSame(one: Content, other: Content): boolean {
  return (
    one.text === other.text &&
    one.contentType === other.contentType &&
    (one.revision === 0) === (other.revision === 0)
  );
}
