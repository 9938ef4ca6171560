import type { components } from "./schema";

/** The schemas of the OpenAPI document, by name. */
export type Schemas = components["schemas"];

/** The base URL of the API. It is relative to the page, so it works behind a path prefix. */
export const API = new URL("api/v1/", document.baseURI);

/** An error response: RFC 9457 problem details with a stable code. */
export class ApiProblem extends Error {
  constructor(
    /** The HTTP status, or 0 if there was no response. */
    readonly status: number,
    readonly code: string,
    detail: string,
    /** The whole response body. */
    readonly body: Readonly<Record<string, unknown>> = {},
  ) {
    super(detail);
    this.name = "ApiProblem";
  }
}

export interface ApiResponse<T> {
  readonly data: T;
  /** The revision that last modified the resource, or 0 if there is no ETag. */
  readonly etag: number;
  /** The revision of the state that the response was read from. */
  readonly revision: number;
  readonly headers: Headers;
}

export interface RequestOptions {
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON, except that a string or Blob is sent unchanged. */
  readonly body?: unknown;
  /**
   * Writes only if the resource was last modified at this revision; 0 means that it must not exist.
   */
  readonly ifRevision?: number;
  readonly signal?: AbortSignal;
  /** How long a GET waits for the response headers. The default is 15 s. */
  readonly timeoutMillis?: number;
}

/**
 * The highest revision seen so far. Reads require at least this revision, so the page never goes
 * back in time when a load balancer switches nodes.
 */
let newestRevision = 0;

/** The lowest revision of any response so far, or undefined before the first read. */
let oldestRevision: number | undefined;

/** Returns the revision to watch from, so that no loaded data misses a change. */
export async function watchStartRevision(): Promise<number> {
  return oldestRevision ?? (await call("GET", "cluster")).revision;
}

/** Resets the watch start revision. Call it before reloading all queries. */
export function resetWatchStart(): void {
  oldestRevision = undefined;
}

/** Raises the minimum revision of later reads. */
export function recordRevision(revision: number): void {
  newestRevision = Math.max(newestRevision, revision);
}

/** URL-encodes each segment of a hierarchical name, keeping the slashes. */
export function encodePath(name: string): string {
  return name.split("/").map(encodeURIComponent).join("/");
}

function urlOf(path: string, query: RequestOptions["query"]): URL {
  const url = new URL(path, API);
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value !== undefined && value !== "") url.searchParams.set(name, String(value));
  }
  return url;
}

function headersOf(method: string, options: RequestOptions): Headers {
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
    const asText = (value: unknown) => (typeof value === "string" ? value : "");
    return new ApiProblem(
      response.status,
      asText(body.code),
      asText(body.detail) || asText(body.title),
      body,
    );
  } catch {
    return new ApiProblem(response.status, "", text.slice(0, 300) || response.statusText);
  }
}

function isRawBody(body: unknown): body is string | Blob {
  return typeof body === "string" || body instanceof Blob;
}

/** The default timeout of a read. A hung server keeps the connection open indefinitely. */
const TIMEOUT_MILLIS = 15_000;

async function send(method: string, path: string, options: RequestOptions): Promise<Response> {
  const timeout = new AbortController();
  // Writes have no timeout, because only the response reveals whether they were applied.
  const timeoutMillis = method === "GET" ? (options.timeoutMillis ?? TIMEOUT_MILLIS) : undefined;
  const timer = timeoutMillis && setTimeout(() => timeout.abort(), timeoutMillis);
  let response: Response;
  try {
    response = await fetch(urlOf(path, options.query), {
      method,
      headers: headersOf(method, options),
      // The browser cache would send conditional requests, which the server counts as a listener.
      cache: "no-store",
      ...(options.body === undefined
        ? {}
        : { body: isRawBody(options.body) ? options.body : JSON.stringify(options.body) }),
      signal: AbortSignal.any([timeout.signal, ...(options.signal ? [options.signal] : [])]),
    });
  } catch (failure) {
    if (options.signal?.aborted) throw failure;
    throw new ApiProblem(0, "unreachable", "Cannot reach the server. Check that it is running.");
  } finally {
    clearTimeout(timer);
  }
  if (!response.ok) throw await problemOf(response);
  return response;
}

async function toApiResponse<T>(
  response: Response,
  read: (response: Response) => Promise<T>,
): Promise<ApiResponse<T>> {
  const data = await read(response);
  const revision = Number(response.headers.get("Muster-Revision") ?? 0);
  recordRevision(revision);
  if (revision > 0) oldestRevision = Math.min(revision, oldestRevision ?? revision);
  const etag = Number(/\d+/.exec(response.headers.get("ETag") ?? "")?.[0] ?? 0);
  return { data, etag, revision, headers: response.headers };
}

/**
 * Sends a request and parses the JSON response.
 *
 * @param path relative to `/api/v1/` and already encoded; see {@link encodePath}
 * @throws ApiProblem if the server returns an error or is unreachable
 */
export async function call<T>(
  method: "GET" | "PUT" | "POST" | "PATCH" | "DELETE",
  path: string,
  options: RequestOptions = {},
): Promise<ApiResponse<T>> {
  return toApiResponse(await send(method, path, options), async (response) => {
    const text = await response.text();
    return (text === "" ? undefined : JSON.parse(text)) as T;
  });
}

/** Sends a GET and returns only the body. See {@link call}. */
export async function get<T>(path: string, options: RequestOptions = {}): Promise<T> {
  return (await call<T>("GET", path, options)).data;
}

/** Sends a GET and returns the raw bytes. The content type is in the headers. */
export async function getBytes(
  path: string,
  options: RequestOptions = {},
): Promise<ApiResponse<Uint8Array>> {
  return toApiResponse(
    await send("GET", path, options),
    async (response) => new Uint8Array(await response.arrayBuffer()),
  );
}

/** Reads a path outside the API, such as `q/metrics`, as text. */
export async function getText(path: string, signal?: AbortSignal): Promise<string> {
  const url = new URL(`../../${path}`, API).href;
  return (await send("GET", url, signal ? { signal } : {})).text();
}

/**
 * Reads the pages of a listing until it ends or has `max` entries.
 *
 * @param entries the name of the array field in each page
 */
// eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- the caller supplies the OpenAPI type, as with `get`
export async function getAll<E>(
  path: string,
  entries: string,
  options: RequestOptions & { readonly max: number },
): Promise<{ readonly entries: readonly E[]; readonly complete: boolean }> {
  const found: E[] = [];
  let cursor: string | undefined;
  let hasUnresponsiveNodes = false;
  do {
    const page = await get<Record<string, unknown>>(path, {
      ...options,
      query: { limit: 1000, ...options.query, cursor },
    });
    found.push(...(page[entries] as E[]));
    cursor = page.next as string | undefined;
    // The listing lacks the entries of nodes that did not respond.
    hasUnresponsiveNodes ||= Array.isArray(page.silentNodes) && page.silentNodes.length > 0;
  } while (cursor !== undefined && found.length < options.max);
  return { entries: found, complete: cursor === undefined && !hasUnresponsiveNodes };
}
