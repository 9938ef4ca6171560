import { useMutation, useQuery } from "@tanstack/react-query";
import { useEffect, useState, useSyncExternalStore } from "react";
import { apiUrl, call, formWith, get, getBytes, type Schemas } from "../api/http";
import { useLiveStream } from "../ui/live";
import { Folders, type TreeState } from "./folders";

export type NodeStat = Schemas["NodeStat"];

/** The number of children per request. */
const PAGE_SIZE = 1_000;
export const RESERVED = ["config", "history", "services", "muster"] as const;

/** Checks whether a node is in a subtree that only Muster's own APIs may write. */
export function isReserved(path: string): boolean {
  return RESERVED.some((branch) => `${path}/`.startsWith(`/${branch}/`));
}

const NODE = "tree/{path}";

/** Returns the route's parameter for a node, which has no leading slash. */
function nodePath(path: string) {
  return { path: path.slice(1) };
}

/** Returns the download URL of a node's data. */
export function dataAddress(path: string): string {
  return apiUrl("GET", NODE, { path: nodePath(path) });
}

export function useNode(path: string) {
  return useQuery({
    queryKey: ["tree", "stat", path],
    queryFn: async ({ signal }) =>
      formWith("kind", await get(NODE, { path: nodePath(path), query: { stat: true }, signal })),
    meta: { watches: [path === "/" ? "" : path] },
  });
}

export interface NodeData {
  readonly bytes: Uint8Array;
  readonly revision: number;
}

/** Fetches a node's data. `modified` is its last modifying revision, so a change refetches it. */
export function useNodeData(path: string, modified: number) {
  return useQuery({
    queryKey: ["tree", "data", path, modified],
    queryFn: async ({ signal }): Promise<NodeData> => {
      const { data, etag } = await getBytes(NODE, { path: nodePath(path), signal });
      return { bytes: data, revision: etag };
    },
    placeholderData: (before, query) => (query?.queryKey[2] === path ? before : undefined),
  });
}

/** Returns the expanded part of the tree, kept up to date by the watch stream. */
export function useFolders(): [TreeState, Folders] {
  const stream = useLiveStream();
  const [folders] = useState(
    () =>
      new Folders(async (path, cursor) => {
        const query = { children: true, limit: PAGE_SIZE, cursor };
        return formWith("total", await get(NODE, { path: nodePath(path), query }));
      }),
  );
  useEffect(() => {
    const unsubscribe = stream.subscribe({
      changes: (events) => folders.applyEvents(events),
      reset: () => folders.reset(),
      liveness: ({ live }) => live && folders.retry(),
    });
    return () => {
      unsubscribe();
      folders.stop();
    };
  }, [stream, folders]);
  return [useSyncExternalStore(folders.subscribe, folders.snapshot), folders];
}

export interface NewNode {
  readonly path: string;
  readonly data: string;
  readonly kind: "persistent" | "ttl" | "container";
  readonly ttlSeconds: string;
  readonly sequential: boolean;
}

const BYTES = { "Content-Type": "application/octet-stream" };

export function useCreateNode() {
  return useMutation({
    mutationFn: async ({ path, data, kind, ttlSeconds, sequential }: NewNode) => {
      const { data: written } = await call("PUT", NODE, {
        path: nodePath(path),
        query: {
          parents: true,
          sequential: sequential || undefined,
          container: kind === "container" || undefined,
        },
        userQuery: { ttlSeconds: kind === "ttl" ? ttlSeconds : undefined },
        body: data,
        headers: BYTES,
        ...(!sequential && { ifRevision: 0 }),
      });
      return written.path;
    },
  });
}

export function useSetData(path: string) {
  return useMutation({
    mutationFn: ({ text, ifRevision }: { text: string; ifRevision: number }) =>
      call("PUT", NODE, { path: nodePath(path), body: text, headers: BYTES, ifRevision }),
  });
}

/** Deletes a node and its children if it was last modified at `ifRevision`. */
export function deleteNode({ path, children }: NodeStat, unchangedSince: number): Promise<unknown> {
  return call("DELETE", NODE, {
    path: nodePath(path),
    query: { recursive: children > 0 || undefined, unchangedSince },
  });
}
