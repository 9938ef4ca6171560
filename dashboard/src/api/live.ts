import { API, followFrom, forgetWhatWasRead, sawRevision } from "./http";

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

interface Listener {
  /** Receives events in order. The events of one revision are always delivered together. */
  changes?(events: readonly TreeEvent[]): void;
  /** Signals that events were missed, so the listener must reload its data. */
  reset?(): void;
  liveness?(liveness: Liveness): void;
}

export const KINDS = ["created", "changed", "attributes", "deleted"] as const;

/** Parses a stream event. The `kind` in its data is the node's kind, and is ignored. */
export function parseEvent(kind: TreeEvent["kind"], event: MessageEvent<string>): TreeEvent {
  const { path, revision, bytes } = JSON.parse(event.data) as Omit<TreeEvent, "kind">;
  return { kind, path, revision, ...(bytes !== undefined && { bytes }) };
}

/** Events are batched for at most this long. */
const GATHER_MILLIS = 200;
/** The server sends an event or a bookmark at least every 15 s. */
const SILENT_MILLIS = 35_000;
const RETRY_MILLIS = 2_000;
/** A browser allows six connections per host, so a hidden tab disconnects after this time. */
const HIDDEN_MILLIS = 10_000;

/**
 * Watches the whole tree over one server-sent event stream. It resumes from the last revision after
 * a disconnect, or when a hidden tab becomes visible.
 */
export class LiveStream {
  private readonly listeners = new Set<Listener>();
  private source: EventSource | undefined;
  private seen = 0;
  /** Identifies the current connection attempt, so that a cancelled one does not connect late. */
  private attempt = 0;
  private gathered: TreeEvent[] = [];
  private gathering: ReturnType<typeof setTimeout> | undefined;
  private silence: ReturnType<typeof setTimeout> | undefined;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private hiding: ReturnType<typeof setTimeout> | undefined;
  private current: Liveness = { live: false, sinceMillis: Date.now() };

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

  private start(): void {
    document.addEventListener("visibilitychange", this.visibility);
    this.open();
  }

  private stop(): void {
    document.removeEventListener("visibilitychange", this.visibility);
    clearTimeout(this.hiding);
    this.close();
  }

  private readonly visibility = (): void => {
    clearTimeout(this.hiding);
    if (document.hidden) this.hiding = setTimeout(() => this.close(), HIDDEN_MILLIS);
    else if (this.source === undefined) this.open();
  };

  private open(): void {
    this.close();
    const attempt = ++this.attempt;
    const from = this.seen > 0 ? Promise.resolve(this.seen) : followFrom();
    from.then(
      (revision) => {
        if (attempt === this.attempt) this.follow(revision);
      },
      () => {
        if (attempt === this.attempt) this.again();
      },
    );
  }

  private follow(from: number): void {
    const url = new URL(`tree?recursive=true&from=${from}`, API);
    const source = this.create(url.href);
    this.source = source;
    for (const kind of KINDS) {
      source.addEventListener(kind, (event: MessageEvent<string>) => this.take(kind, event));
    }
    source.addEventListener("bookmark", (event: MessageEvent<string>) => this.heard(event));
    source.addEventListener("reset", () => this.lost());
    source.addEventListener("problem", () => this.again());
    source.onerror = () => {
      // An error response, such as 410 for a compacted revision, closes the source permanently.
      if (source.readyState === EventSource.CLOSED) this.lost();
      else this.again();
    };
    this.awaitSign();
  }

  private close(): void {
    this.attempt++;
    clearTimeout(this.silence);
    clearTimeout(this.retry);
    this.source?.close();
    this.source = undefined;
  }

  private take(kind: TreeEvent["kind"], event: MessageEvent<string>): void {
    const change = parseEvent(kind, event);
    this.gathered.push(change);
    // The last event of a revision has the revision as its ID, which marks the revision complete.
    if (event.lastEventId === String(change.revision)) this.heard(event);
    else this.awaitSign();
  }

  private heard(event: MessageEvent<string>): void {
    const revision = Number(event.lastEventId);
    if (revision > this.seen) {
      this.seen = revision;
      sawRevision(revision);
    }
    this.become({ live: true });
    this.awaitSign();
    this.gathering ??= setTimeout(() => this.tell(), GATHER_MILLIS);
  }

  private tell(): void {
    this.gathering = undefined;
    const whole = this.gathered.filter((event) => event.revision <= this.seen);
    if (whole.length === 0) return;
    this.gathered = this.gathered.filter((event) => event.revision > this.seen);
    for (const listener of [...this.listeners]) listener.changes?.(whole);
  }

  /** Starts over after the events since the last revision became unavailable. */
  private lost(): void {
    this.seen = 0;
    this.gathered = [];
    forgetWhatWasRead();
    for (const listener of [...this.listeners]) listener.reset?.();
    this.again();
  }

  private again(): void {
    this.become({ live: false, sinceMillis: Date.now() });
    this.gathered = this.gathered.filter((event) => event.revision <= this.seen);
    this.close();
    this.retry = setTimeout(() => this.open(), RETRY_MILLIS);
  }

  private awaitSign(): void {
    clearTimeout(this.silence);
    this.silence = setTimeout(() => this.again(), SILENT_MILLIS);
  }

  private become(next: Liveness): void {
    if (next.live === this.current.live) return;
    this.current = next;
    for (const listener of [...this.listeners]) listener.liveness?.(next);
  }
}
