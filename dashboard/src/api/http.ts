import type { components } from "./schema";

/** The bodies that the API's document describes, by name. */
export type Schemas = components["schemas"];

/** Where the API is: beside this page, whatever path prefix a proxy gives both. */
export const API = new URL("api/v1/", document.baseURI);

/** What the server refused, or could not do: RFC 9457 with a stable code. */
export class ApiProblem extends Error {
  constructor(
    /** HTTP status; 0 if there was no answer at all. */
    readonly status: number,
    readonly code: string,
    detail: string,
    /** All that the answer says. */
    readonly body: Readonly<Record<string, unknown>> = {},
  ) {
    super(detail);
    this.name = "ApiProblem";
  }
}

export interface Answer<T> {
  readonly data: T;
  /** The revision that last modified what was read; 0 if there is no tag. */
  readonly etag: number;
  /** The revision of the state that the answer was made from. */
  readonly revision: number;
  readonly headers: Headers;
}

export interface Options {
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON, unless it is a text or a file: then as what `Content-Type` says. */
  readonly body?: unknown;
  /** Only if this revision was the last to modify it; 0: only if it does not exist. */
  readonly ifRevision?: number;
  readonly signal?: AbortSignal;
  /** How long a GET waits until its answer begins; 15 s if it does not say. */
  readonly patienceMillis?: number;
}

/**
 * The newest revision that any answer told of. Reads ask for at least that, so that a balancer
 * between this page and the nodes never makes it go back.
 */
let newestRevision = 0;

/** The oldest revision that anything on the page may be of; none if nothing was read yet. */
let oldestRevision: number | undefined;

/** From where to follow changes, so that nothing on the page misses one. */
export async function followFrom(): Promise<number> {
  return oldestRevision ?? (await call("GET", "cluster")).revision;
}

/** Everything is about to be read again. */
export function forgetWhatWasRead(): void {
  oldestRevision = undefined;
}

/** Tells of a revision that was learned of otherwise than by an answer. */
export function sawRevision(revision: number): void {
  newestRevision = Math.max(newestRevision, revision);
}

/** The path of something with a hierarchical name: slashes stay what they are. */
export function encodePath(name: string): string {
  return name.split("/").map(encodeURIComponent).join("/");
}

function urlOf(path: string, query: Options["query"]): URL {
  const url = new URL(path, API);
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value !== undefined && value !== "") url.searchParams.set(name, String(value));
  }
  return url;
}

function headersOf(method: string, options: Options): Headers {
  const headers = new Headers(options.headers);
  if (method === "GET" && newestRevision > 0) {
    headers.set("Muster-Min-Revision", String(newestRevision));
  }
  if (options.body !== undefined && !headers.has("Content-Type")) {
    headers.set("Content-Type", "application/json");
  }
  // A compressing proxy turns "42" into W/"42". The revision is the same, but If-Match rejects weak tags.
  const tag = headers.get("If-Match");
  if (tag?.startsWith("W/")) headers.set("If-Match", tag.slice(2));
  if (options.ifRevision === 0) headers.set("If-None-Match", "*");
  else if (options.ifRevision !== undefined) headers.set("If-Match", `"${options.ifRevision}"`);
  return headers;
}

async function problemOf(response: Response): Promise<ApiProblem> {
  const text = await response.text();
  try {
    const body = JSON.parse(text) as Record<string, unknown>;
    const say = (value: unknown) => (typeof value === "string" ? value : "");
    return new ApiProblem(
      response.status,
      say(body.code),
      say(body.detail) || say(body.title),
      body,
    );
  } catch {
    return new ApiProblem(response.status, "", text.slice(0, 300) || response.statusText);
  }
}

function isSentAsItIs(body: unknown): body is string | Blob {
  return typeof body === "string" || body instanceof Blob;
}

/** How long a question waits for its answer: a server that hangs keeps the connection. */
const PATIENCE_MILLIS = 15_000;

async function send(method: string, path: string, options: Options): Promise<Response> {
  const silent = new AbortController();
  // What becomes of a write is known only by its answer.
  const patience = method === "GET" ? (options.patienceMillis ?? PATIENCE_MILLIS) : undefined;
  const silence = patience && setTimeout(() => silent.abort(), patience);
  let response: Response;
  try {
    response = await fetch(urlOf(path, options.query), {
      method,
      headers: headersOf(method, options),
      // A browser's cache would poll with the tags that it has, and count as a listener.
      cache: "no-store",
      ...(options.body === undefined
        ? {}
        : { body: isSentAsItIs(options.body) ? options.body : JSON.stringify(options.body) }),
      signal: AbortSignal.any([silent.signal, ...(options.signal ? [options.signal] : [])]),
    });
  } catch (failure) {
    if (options.signal?.aborted) throw failure;
    throw new ApiProblem(0, "unreachable", "Cannot reach the server. Check that it is running.");
  } finally {
    clearTimeout(silence);
  }
  if (!response.ok) throw await problemOf(response);
  return response;
}

async function answer<T>(
  response: Response,
  read: (response: Response) => Promise<T>,
): Promise<Answer<T>> {
  const data = await read(response);
  const revision = Number(response.headers.get("Muster-Revision") ?? 0);
  sawRevision(revision);
  if (revision > 0) oldestRevision = Math.min(revision, oldestRevision ?? revision);
  const etag = Number(/\d+/.exec(response.headers.get("ETag") ?? "")?.[0] ?? 0);
  return { data, etag, revision, headers: response.headers };
}

/**
 * Asks for JSON, or writes.
 *
 * @param path below `/api/v1/`, its parts encoded; see {@link encodePath}
 * @throws ApiProblem what the server refuses
 */
export async function call<T>(
  method: "GET" | "PUT" | "POST" | "PATCH" | "DELETE",
  path: string,
  options: Options = {},
): Promise<Answer<T>> {
  return answer(await send(method, path, options), async (response) => {
    const text = await response.text();
    return (text === "" ? undefined : JSON.parse(text)) as T;
  });
}

/** As {@link call}, for the body alone. */
export async function get<T>(path: string, options: Options = {}): Promise<T> {
  return (await call<T>("GET", path, options)).data;
}

/** Asks for a content as it is: its bytes, and its type in the headers. */
export async function getBytes(path: string, options: Options = {}): Promise<Answer<Uint8Array>> {
  return answer(
    await send("GET", path, options),
    async (response) => new Uint8Array(await response.arrayBuffer()),
  );
}

/** What Muster's nodes serve beside the API, such as `q/metrics`. */
export async function getText(path: string, signal?: AbortSignal): Promise<string> {
  const url = new URL(`../../${path}`, API).href;
  return (await send("GET", url, signal ? { signal } : {})).text();
}

/**
 * All pages of a listing, up to a number of entries.
 *
 * @param entries what a page calls them
 */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- as of `get`: what the document says
export async function getAll<E>(
  path: string,
  entries: string,
  options: Options & { readonly max: number },
): Promise<{ readonly entries: readonly E[]; readonly complete: boolean }> {
  const found: E[] = [];
  let cursor: string | undefined;
  let silent = false;
  do {
    const page = await get<Record<string, unknown>>(path, {
      ...options,
      query: { limit: 1000, ...options.query, cursor },
    });
    found.push(...(page[entries] as E[]));
    cursor = page.next as string | undefined;
    // What such nodes know is missing.
    silent ||= Array.isArray(page.silentNodes) && page.silentNodes.length > 0;
  } while (cursor !== undefined && found.length < options.max);
  return { entries: found, complete: cursor === undefined && !silent };
}
