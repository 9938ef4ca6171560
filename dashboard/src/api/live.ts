import {
  ApiProblem,
  apiUrl,
  call,
  clusterEvents,
  isCutOff,
  recordRevision,
  resetWatchStart,
  watchStartRevision,
} from "./http";

/** A change of the tree, as sent by the watch stream. */
export interface TreeEvent {
  readonly kind: "created" | "changed" | "attributes" | "deleted";
  readonly path: string;
  readonly revision: number;
  readonly bytes?: number;
}

export type Liveness =
  | { readonly live: true }
  /** `sinceMillis` is the `Date.now()` at which the stream disconnected. */
  | { readonly live: false; readonly sinceMillis: number };

export interface Listener {
  /** Receives events in order. The events of one revision are always delivered together. */
  changes?(events: readonly TreeEvent[]): void;
  /** Signals that events were missed, so the listener must reload its data. */
  reset?(): void;
  liveness?(liveness: Liveness): void;
}

export const EVENT_KINDS = ["created", "changed", "attributes", "deleted"] as const;

/** Parses a stream event. The `kind` in its data is the node's kind, and is ignored. */
export function parseEvent(kind: TreeEvent["kind"], event: MessageEvent<string>): TreeEvent {
  const { path, revision, bytes } = JSON.parse(event.data) as Omit<TreeEvent, "kind">;
  return { kind, path, revision, ...(bytes !== undefined && { bytes }) };
}

/** Returns the URL of the stream of all changes after a revision. */
export function streamUrl(from: number): string {
  return apiUrl("GET", "tree/{path}", { path: { path: "" }, query: { recursive: true, from } });
}

/** Events are batched for at most this long. */
const BATCH_MILLIS = 200;
/** The server sends an event or a bookmark at least every 15 s. */
const IDLE_TIMEOUT_MILLIS = 35_000;
const RETRY_MILLIS = 2_000;
/** A browser allows six connections per host, so a hidden tab disconnects after this time. */
const HIDDEN_MILLIS = 10_000;

const PING_MILLIS = 3_000;
const PING_TIMEOUT_MILLIS = 5_000;

/**
 * Checks that the node responds and has a quorum, which every role may learn. The stream cannot
 * tell: it stays open without a quorum, and an EventSource neither sends nor reads headers.
 */
async function isNodeCurrent(): Promise<boolean> {
  try {
    await call("GET", "ping", { timeoutMillis: PING_TIMEOUT_MILLIS });
  } catch (problem) {
    // A refusal shows that the node responds. The stream reports a refusal of its own.
    const isRefusal =
      problem instanceof ApiProblem && problem.status >= 400 && problem.status < 500;
    if (!isRefusal) return false;
  }
  return !isCutOff();
}

/**
 * Watches the whole tree over one server-sent event stream. It is live only while its node has a
 * quorum. It resumes from the last revision after a disconnect, or when a hidden tab becomes visible.
 */
export class LiveStream {
  private readonly listeners = new Set<Listener>();
  private source: EventSource | undefined;
  private lastRevision = 0;
  /** Identifies the current connection attempt, so that a cancelled one does not connect late. */
  private attempt = 0;
  private pending: TreeEvent[] = [];
  private batchTimer: ReturnType<typeof setTimeout> | undefined;
  private idleTimer: ReturnType<typeof setTimeout> | undefined;
  private pingTimer: ReturnType<typeof setTimeout> | undefined;
  private retryTimer: ReturnType<typeof setTimeout> | undefined;
  private hiddenTimer: ReturnType<typeof setTimeout> | undefined;
  private current: Liveness = { live: false, sinceMillis: Date.now() };
  private isPermitted = true;

  constructor(
    private readonly create: (url: string) => EventSource = (url) => new EventSource(url),
  ) {}

  get liveness(): Liveness {
    return this.current;
  }

  /**
   * Adds a listener and returns the function that removes it. The stream is open while it has
   * listeners.
   */
  subscribe(listener: Listener): () => void {
    this.listeners.add(listener);
    if (this.listeners.size === 1) this.start();
    return () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) this.stop();
    };
  }

  /** Keeps the stream closed while the user may not watch, because each denial is audited. */
  permit(isPermitted: boolean): void {
    if (isPermitted === this.isPermitted) return;
    this.isPermitted = isPermitted;
    if (!isPermitted) this.disconnect();
    else if (this.listeners.size > 0) this.reset();
  }

  private start(): void {
    document.addEventListener("visibilitychange", this.onVisibilityChange);
    clusterEvents.addEventListener("change", this.onClusterChange);
    clusterEvents.addEventListener("cutoff", this.onCutOff);
    this.open();
  }

  private stop(): void {
    document.removeEventListener("visibilitychange", this.onVisibilityChange);
    clusterEvents.removeEventListener("change", this.onClusterChange);
    clusterEvents.removeEventListener("cutoff", this.onCutOff);
    clearTimeout(this.hiddenTimer);
    this.disconnect();
  }

  private readonly onVisibilityChange = (): void => {
    clearTimeout(this.hiddenTimer);
    if (document.hidden) this.hiddenTimer = setTimeout(() => this.disconnect(), HIDDEN_MILLIS);
    else if (this.source === undefined) this.open();
  };

  private readonly onClusterChange = (): void => this.reset();

  private readonly onCutOff = (): void => {
    if (this.source !== undefined) this.reconnect();
  };

  private open(): void {
    this.close();
    if (!this.isPermitted) return;
    const attempt = ++this.attempt;
    const from = this.lastRevision > 0 ? Promise.resolve(this.lastRevision) : watchStartRevision();
    from.then(
      (revision) => {
        if (attempt === this.attempt) void this.ifNodeCurrent(() => this.connect(revision));
      },
      () => {
        if (attempt === this.attempt) this.reconnect();
      },
    );
  }

  /** Continues or reconnects, unless the stream has been closed meanwhile. */
  private async ifNodeCurrent(next: () => void): Promise<void> {
    const attempt = this.attempt;
    const isCurrent = await isNodeCurrent();
    if (attempt !== this.attempt) return;
    if (isCurrent) next();
    else this.reconnect();
  }

  private keepPinging(): void {
    this.pingTimer = setTimeout(
      () => void this.ifNodeCurrent(() => this.keepPinging()),
      PING_MILLIS,
    );
  }

  private connect(from: number): void {
    const source = this.create(streamUrl(from));
    this.source = source;
    for (const kind of EVENT_KINDS) {
      source.addEventListener(kind, (event: MessageEvent<string>) => this.onChange(kind, event));
    }
    source.addEventListener("bookmark", (event: MessageEvent<string>) =>
      this.onRevisionComplete(event),
    );
    source.addEventListener("reset", () => this.reset());
    source.addEventListener("problem", () => this.reconnect());
    source.onerror = () => {
      // An error response, such as 410 for a compacted revision, closes the source permanently.
      if (source.readyState === EventSource.CLOSED) this.reset();
      else this.reconnect();
    };
    this.restartIdleTimer();
    this.keepPinging();
  }

  private close(): void {
    this.attempt++;
    clearTimeout(this.idleTimer);
    clearTimeout(this.pingTimer);
    clearTimeout(this.retryTimer);
    this.source?.close();
    this.source = undefined;
  }

  private onChange(kind: TreeEvent["kind"], event: MessageEvent<string>): void {
    const change = parseEvent(kind, event);
    this.pending.push(change);
    // The last event of a revision has the revision as its ID, which marks the revision complete.
    if (event.lastEventId === String(change.revision)) this.onRevisionComplete(event);
    else this.restartIdleTimer();
  }

  private onRevisionComplete(event: MessageEvent<string>): void {
    const revision = Number(event.lastEventId);
    if (revision > this.lastRevision) {
      this.lastRevision = revision;
      recordRevision(revision);
    }
    this.setLiveness({ live: true });
    this.restartIdleTimer();
    this.batchTimer ??= setTimeout(() => this.flush(), BATCH_MILLIS);
  }

  private flush(): void {
    this.batchTimer = undefined;
    const complete = this.pending.filter((event) => event.revision <= this.lastRevision);
    if (complete.length === 0) return;
    this.pending = this.pending.filter((event) => event.revision > this.lastRevision);
    for (const listener of [...this.listeners]) listener.changes?.(complete);
  }

  /** Starts over after the events since the last revision became unavailable. */
  private reset(): void {
    this.lastRevision = 0;
    this.pending = [];
    resetWatchStart();
    for (const listener of [...this.listeners]) listener.reset?.();
    this.reconnect();
  }

  private disconnect(): void {
    this.setLiveness({ live: false, sinceMillis: Date.now() });
    this.pending = this.pending.filter((event) => event.revision <= this.lastRevision);
    this.close();
  }

  private reconnect(): void {
    this.disconnect();
    this.retryTimer = setTimeout(() => this.open(), RETRY_MILLIS);
  }

  private restartIdleTimer(): void {
    clearTimeout(this.idleTimer);
    this.idleTimer = setTimeout(() => this.reconnect(), IDLE_TIMEOUT_MILLIS);
  }

  private setLiveness(next: Liveness): void {
    if (next.live === this.current.live) return;
    this.current = next;
    for (const listener of [...this.listeners]) listener.liveness?.(next);
  }
}
