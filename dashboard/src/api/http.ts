import createClient, {
  createFinalURL,
  type ClientPathsWithMethod,
  type MethodResponse,
  type RequestBodyOption,
} from "openapi-fetch";
import type { components, paths } from "./schema";

/** The schemas of the OpenAPI document, by name. */
export type Schemas = components["schemas"];

/** The paths of the OpenAPI document, relative to {@link API}. */
type Routes = { [P in keyof paths as P extends `/api/v1/${infer R}` ? R : never]: paths[P] };
type Method = "GET" | "PUT" | "POST" | "PATCH" | "DELETE";
type Route<M extends Method> = ClientPathsWithMethod<typeof client, Lowercase<M>>;
type Operation<M extends Method, R extends Route<M>> = Routes[R][Lowercase<M>];
type Data<M extends Method, R extends Route<M>> = MethodResponse<typeof client, Lowercase<M>, R>;

type ParamsOf<O> = O extends { parameters: infer P extends { path?: object; query?: object } }
  ? Pick<P, "path" | "query">
  : never;
type QueryOf<O> = NonNullable<ParamsOf<O>["query"]>;
type OrBlob<T> = { [K in keyof T]: T[K] extends undefined ? never : T[K] | Blob };

/** The query parameters of an operation. */
export type Query<M extends Method, R extends Route<M>> = QueryOf<Operation<M, R>>;

/**
 * The `path`, `query` and `body` of an operation. Empty query parameters are omitted. The body is
 * sent as JSON, except that a string or Blob is sent unchanged.
 */
export type Input<M extends Method, R extends Route<M>> = InputOf<Operation<M, R>>;

// The condition splits a union of operations first. Intersecting whole unions is very slow to check.
type InputOf<O> = O extends unknown
  ? ParamsOf<O> &
      OrBlob<RequestBodyOption<O>> & {
        /** Query parameters that a user typed. They are sent as text, and the server validates them. */
        readonly userQuery?: { readonly [K in keyof QueryOf<O>]?: string };
      }
  : never;

/** Makes the last argument optional if all of its fields are. */
type LastArgument<T> = object extends T ? [options?: T] : [options: T];
type Options<M extends Method, R extends Route<M>> = LastArgument<Input<M, R> & RequestOptions>;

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

interface ApiResponse<T> {
  readonly data: T;
  /** The revision that last modified the resource, or 0 if there is no ETag. */
  readonly etag: number;
  /** The revision of the state that the response was read from. */
  readonly revision: number;
  readonly headers: Headers;
}

interface RequestOptions {
  readonly headers?: {
    readonly "Content-Type"?: string;
    readonly "If-Match"?: string;
    readonly "Muster-Lease-Session"?: string;
  };
  /**
   * Writes only if the resource was last modified at this revision; 0 means that it must not exist.
   */
  readonly ifRevision?: number;
  readonly signal?: AbortSignal;
  /** How long to wait for the response headers. See {@link timeoutOf} for the defaults. */
  readonly timeoutMillis?: number;
}

/**
 * The highest revision seen so far. Reads require at least this revision, so the page never goes
 * back in time when a load balancer switches nodes.
 */
let newestRevision = 0;

/** The lowest revision of any response so far, or undefined before the first read. */
let oldestRevision: number | undefined;

/** The identity of the cluster that those revisions belong to. */
let cluster: string | undefined;

/**
 * Fires `change` when the address leads to another cluster, so that all loaded data is void, and
 * `cutoff` for each response of a node without a quorum, whose data may be stale.
 */
export const clusterEvents = new EventTarget();

let wasCutOff = false;

/** Whether the latest response came from a node without a quorum. */
export function isCutOff(): boolean {
  return wasCutOff;
}

/** Records the cluster that has responded, and forgets the revisions of the previous one. */
function recordCluster(response: Response): void {
  wasCutOff = response.headers.has("Muster-Cut-Off");
  if (wasCutOff) clusterEvents.dispatchEvent(new Event("cutoff"));
  const previous = cluster;
  cluster = response.headers.get("Muster-Cluster") ?? previous;
  if (previous === undefined || previous === cluster) return;
  newestRevision = 0;
  oldestRevision = undefined;
  clusterEvents.dispatchEvent(new Event("change"));
}

/** Returns the revision to watch from, so that no loaded data misses a change. */
export async function watchStartRevision(): Promise<number> {
  return oldestRevision ?? currentRevision();
}

/** Returns the serving node's revision, with a read that every role may make. */
export async function currentRevision(signal?: AbortSignal): Promise<number> {
  return (await call("GET", "namespaces", { query: { limit: 1 }, signal })).revision;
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

/** The path parameters that are hierarchical names. All others are one segment. */
const HIERARCHICAL = ["item", "app", "target", "path"];

function pathSerializer(template: string, values: Record<string, unknown>): string {
  return template.replace(/\/\{(\w+)\}/g, (_, name: string) => {
    const value = String(values[name]);
    // The root of the tree is `tree`, without a slash.
    if (name === "path" && value === "") return "";
    return `/${HIERARCHICAL.includes(name) ? encodePath(value) : encodeURIComponent(value)}`;
  });
}

function querySerializer(query: Record<string, unknown>): string {
  const present = Object.entries(query).filter(([, value]) => value !== undefined && value !== "");
  return new URLSearchParams(present.map(([name, value]) => [name, String(value)])).toString();
}

const URL_OPTIONS = { baseUrl: API.href.slice(0, -1), pathSerializer, querySerializer };

const client = createClient<Routes, "application/json">({
  ...URL_OPTIONS,
  bodySerializer: (body: unknown) =>
    typeof body === "string" || body instanceof Blob ? body : JSON.stringify(body),
});

/** Returns the URL of an operation, for a link or an event stream. */
export function apiUrl<M extends Method, R extends Route<M>>(
  method: M,
  route: R,
  ...params: LastArgument<ParamsOf<Operation<M, R>>>
): string;
export function apiUrl(_: Method, route: string, params: object = {}): string {
  return createFinalURL(`/${route}`, { ...URL_OPTIONS, params });
}

function headersOf(request: Request, options: RequestOptions): Headers {
  const headers = new Headers(request.headers);
  if (request.method === "GET" && newestRevision > 0) {
    headers.set("Muster-Min-Revision", String(newestRevision));
  }
  if (cluster !== undefined) headers.set("Muster-Cluster", cluster);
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

const READ_TIMEOUT_MILLIS = 15_000;
/** Generous, because only the response reveals whether a write was applied. */
const WRITE_TIMEOUT_MILLIS = 120_000;
/** The slowest upload that still completes: 20 kB/s. */
const UPLOAD_BYTES_PER_MILLI = 20;

/** Every request has a timeout, because a hung server keeps the connection open indefinitely. */
function timeoutOf({ method }: Request, { timeoutMillis, body }: UncheckedOptions): number {
  if (timeoutMillis !== undefined) return timeoutMillis;
  if (method === "GET") return READ_TIMEOUT_MILLIS;
  return WRITE_TIMEOUT_MILLIS + (body instanceof Blob ? body.size / UPLOAD_BYTES_PER_MILLI : 0);
}

/** Sends a request. If another cluster refuses a read, sends it once more for that cluster. */
async function send(request: Request, options: RequestOptions): Promise<Response> {
  try {
    return await sendOnce(request, options);
  } catch (failure) {
    const hasMoved = failure instanceof ApiProblem && failure.code === "wrong-cluster";
    if (hasMoved && request.method === "GET") return sendOnce(request, options);
    throw failure;
  }
}

async function sendOnce(request: Request, options: RequestOptions): Promise<Response> {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutOf(request, options));
  let response: Response;
  try {
    response = await fetch(request, {
      headers: headersOf(request, options),
      // The browser cache would send conditional requests, which the server counts as a listener.
      cache: "no-store",
      signal: AbortSignal.any([timeout.signal, ...(options.signal ? [options.signal] : [])]),
    });
  } catch (failure) {
    if (options.signal?.aborted) throw failure;
    const detail =
      timeout.signal.aborted && request.method !== "GET"
        ? "The server did not respond in time. It may still carry out the request."
        : "Cannot reach the server. Check that it is running.";
    throw new ApiProblem(0, "unreachable", detail);
  } finally {
    clearTimeout(timer);
  }
  recordCluster(response);
  if (!response.ok) throw await problemOf(response);
  return response;
}

interface UncheckedOptions extends RequestOptions {
  readonly path?: object;
  readonly query?: object;
  readonly userQuery?: object;
  readonly body?: unknown;
}

/**
 * Sends a request for the typed functions below. They check their arguments themselves, because the
 * client's own methods accept unknown query parameters.
 */
async function exchange<T>(
  method: Method,
  route: string,
  options: UncheckedOptions = {},
  parseAs: "json" | "arrayBuffer" = "json",
): Promise<ApiResponse<T>> {
  const { path, query, userQuery, body, headers } = options;
  const request = client.request as (
    ...call: [method: Method, url: string, init: object]
  ) => Promise<{ data: T; response: Response }>;
  const { data, response } = await request(method, `/${route}`, {
    params: { path, query: { ...query, ...userQuery } },
    body,
    headers,
    parseAs,
    fetch: (prepared: Request) => send(prepared, options),
  });
  const revision = Number(response.headers.get("Muster-Revision") ?? 0);
  recordRevision(revision);
  if (revision > 0) oldestRevision = Math.min(revision, oldestRevision ?? revision);
  const etag = Number(/\d+/.exec(response.headers.get("ETag") ?? "")?.[0] ?? 0);
  return { data, etag, revision, headers: response.headers };
}

/**
 * Sends a request and parses the JSON response.
 *
 * @param route a path of the OpenAPI document without `/api/v1/`, such as `sessions/{id}`
 * @throws ApiProblem if the server returns an error or is unreachable
 */
export function call<M extends Method, R extends Route<M>>(
  method: M,
  route: R,
  ...[options]: Options<M, R>
): Promise<ApiResponse<Data<M, R>>> {
  return exchange(method, route, options);
}

/** Sends a GET and returns only the body. See {@link call}. */
export async function get<R extends Route<"GET">>(
  route: R,
  ...[options]: Options<"GET", R>
): Promise<Data<"GET", R>> {
  return (await exchange<Data<"GET", R>>("GET", route, options)).data;
}

/** Sends a GET and returns the raw bytes. The content type is in the headers. */
export async function getBytes<R extends Route<"GET">>(
  route: R,
  ...[options]: Options<"GET", R>
): Promise<ApiResponse<Uint8Array>> {
  const response = await exchange<ArrayBuffer | undefined>("GET", route, options, "arrayBuffer");
  // The client returns no data for an empty body.
  return { ...response, data: new Uint8Array(response.data ?? new ArrayBuffer(0)) };
}

/** Reads a path outside the API, such as `q/metrics`, as text. */
export async function getText(path: string, signal?: AbortSignal): Promise<string> {
  return (await send(new Request(new URL(`../../${path}`, API)), { signal })).text();
}

/**
 * Narrows the response of a route that has several forms to the form with this field.
 *
 * @throws ApiProblem if the response has another form
 */
export function formWith<T extends object, F extends string>(field: F, response: T) {
  const hasField = (form: T): form is Extract<T, Record<F, unknown>> => field in form;
  if (hasField(response)) return response;
  throw new ApiProblem(0, "", `The server's response has no field "${field}".`);
}

type FieldOf<Page> = Page extends unknown ? keyof Page & string : never;
type EntryOf<Page, F> = Page extends unknown
  ? Extract<Page[F & keyof Page], unknown[]>[number]
  : never;

/**
 * Reads the pages of a listing until it ends or has `max` entries.
 *
 * @param field the name of the array field in each page
 */
export async function getAll<R extends Route<"GET">, F extends FieldOf<Data<"GET", R>>>(
  route: R,
  field: F,
  options: Input<"GET", R> & RequestOptions & { readonly max: number },
) {
  type Entry = EntryOf<Data<"GET", R>, F>;
  type Page = Record<F, Entry[]> & { next?: string; silentNodes?: string[] };
  const unchecked: UncheckedOptions = options;
  const entries: Entry[] = [];
  let cursor: string | undefined;
  let hasUnresponsiveNodes = false;
  do {
    const paged = { ...unchecked, query: { limit: 1000, ...unchecked.query, cursor } };
    const page = (await exchange<Page>("GET", route, paged)).data;
    entries.push(...page[field]);
    cursor = page.next;
    // The listing lacks the entries of nodes that did not respond.
    hasUnresponsiveNodes ||= (page.silentNodes ?? []).length > 0;
  } while (cursor !== undefined && entries.length < options.max);
  return { entries, complete: cursor === undefined && !hasUnresponsiveNodes };
}
