package dev.muster.client;

import dev.muster.client.internal.cache.CacheLock;
import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.concurrent.Threads;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Failover;
import dev.muster.client.internal.transport.HttpTransport;
import dev.muster.client.internal.transport.ServerSelector;

/** The client's limits and default timeouts. */
public final class Limits {
  /** Server addresses per client. */
  public static final int SERVERS_MAX = 32;

  /** The size of an item's content. The servers have the same limit. */
  public static final int CONTENT_BYTES_MAX = 1 << 20;

  /** The size of a response. The largest possible page of instances is smaller. */
  public static final int ANSWER_BYTES_MAX = HttpTransport.RESPONSE_BYTES_MAX;

  /** Instances or group members per page. */
  public static final int INSTANCE_PAGE_SIZE = 1_000;

  public static final int INSTANCE_PAGES_MAX = 10;

  /** Attempts to read a list that changes between its pages. */
  public static final int INSTANCE_PAGING_TRIES_MAX = 3;

  /** The maximum number of watched resources per client. */
  public static final int FOLLOWED_MAX = 1_000;

  /**
   * Items per batch poll. The servers have the same limit, and even with the longest names the
   * request stays below their body limit of 1 MiB.
   */
  public static final int BATCH_ITEMS_MAX = 500;

  /** The longest item name that servers surely accept. Longer or deeper names are polled alone. */
  public static final int ITEM_NAME_BYTES_SURE = ApiPaths.SAFE_NAME_BYTES_MAX;

  public static final int ITEM_NAME_SEGMENTS_SURE = ApiPaths.SAFE_NAME_SEGMENTS_MAX;

  /** The delay before retrying an unacknowledged delivery report. */
  public static final long REPORT_AGAIN_MILLIS = 10_000;

  /** Registered instances per client. */
  public static final int REGISTRATIONS_MAX = 1_000;

  /** Open sessions per client. */
  public static final int SESSIONS_MAX = 1_000;

  /** The range of a session's TTL. The servers have the same limits. */
  public static final long SESSION_TTL_SECONDS_MIN = 2;

  public static final long SESSION_TTL_SECONDS_MAX = 24 * 60 * 60;

  /** The wait of one lock request, which is below the servers' limit of 60 s. */
  public static final int CLAIM_WAIT_SECONDS_MAX = 55;

  /** Longer waits for a lock are reduced to this. */
  public static final long CLAIM_MILLIS_MAX = 365L * 24 * 60 * 60 * 1_000;

  /** How long a cancelled acquisition awaits its in-flight response before withdrawing again. */
  public static final long CLAIM_SETTLE_MILLIS = 2_000;

  /** The extra time for a server to report that a queue stayed empty. */
  public static final long CLAIM_GRACE_MILLIS = 3_000;

  /** The size of a queue item. The servers have the same limit. */
  public static final int QUEUE_ITEM_BYTES_MAX = 64 << 10;

  /** The UTF-8 size of a heartbeat's output. Longer text is truncated. */
  public static final int OUTPUT_BYTES_MAX = 200;

  /** Files in the cache directory. Further resources are not cached. */
  public static final int CACHE_FILES_MAX = DiskCache.FILES_MAX;

  /** The size of a cache file. Larger resources are not cached. */
  public static final int CACHE_FILE_BYTES_MAX = DiskCache.FILE_BYTES_MAX;

  /** The age at which a temporary cache file counts as abandoned. */
  public static final long CACHE_REMAINS_MILLIS = DiskCache.ABANDONED_AFTER_MILLIS;

  /** The longest wait for another process to release the cache lock. */
  public static final long CACHE_LOCK_MILLIS_MAX = CacheLock.WAIT_MILLIS_MAX;

  public static final long CACHE_LOCK_TRY_MILLIS = CacheLock.RETRY_MILLIS;

  public static final int JSON_DEPTH_MAX = Json.DEPTH_MAX;

  /** The wait of a long poll. The servers allow at most 60 s. */
  public static final int POLL_WAIT_SECONDS_DEFAULT = 30;

  public static final int POLL_WAIT_SECONDS_MAX = 60;

  /** The length of a client name. */
  public static final int CLIENT_NAME_LENGTH_MAX = 128;

  /** A poll that returns sooner than this without a change is followed by a delay. */
  public static final long IDLE_POLL_MILLIS_MIN = 1_000;

  public static final long CONNECT_TIMEOUT_MILLIS_DEFAULT = 1_000;

  /** The timeout of one request to one server. A long poll's wait is added to it. */
  public static final long REQUEST_TIMEOUT_MILLIS_DEFAULT = 6_000;

  /** The timeout of one method call, including retries. */
  public static final long OPERATION_TIMEOUT_MILLIS_DEFAULT = 10_000;

  /** How long closing the client waits for deregistrations. */
  public static final long CLOSE_TIMEOUT_MILLIS_DEFAULT = 5_000;

  /** How long a new watch waits for a server before it serves the cached value as stale. */
  public static final long FIRST_ANSWER_MILLIS_MAX = 2_000;

  /** The minimum time for a server to respond to a heartbeat, however short the lease. */
  public static final long LEASE_TRY_MILLIS_MIN = Failover.LEASE_TRY_MILLIS_MIN;

  /** The upper bound of every configurable timeout. */
  public static final long TIMEOUT_MILLIS_MAX = 10 * 60_000;

  /** The bound on the first delay after all servers have failed. It doubles with each retry. */
  public static final long BACKOFF_BASE_MILLIS = Backoff.BASE_MILLIS;

  public static final long BACKOFF_MAX_MILLIS = Backoff.MAX_MILLIS;

  /** A longer {@code Retry-After} is reduced to this. */
  public static final long RETRY_AFTER_MILLIS_MAX = Backoff.RETRY_AFTER_MILLIS_MAX;

  /** How long the client prefers one server before choosing again at random, to balance load. */
  public static final long STICKY_MILLIS = ServerSelector.STICKY_MILLIS;

  /**
   * How long a service's next poll waits for the listeners, because the poll confirms that the last
   * list is in use. It is well below the 65 s after which the servers forget an idle client.
   */
  public static final long LISTENERS_MILLIS_MAX = 30_000;

  /** The delay before resubmitting a listener that its executor rejected. */
  public static final long LISTENER_REFUSED_MILLIS = 1_000;

  /** A lease is renewed after a third of its TTL, minus a random fraction up to this. */
  public static final double HEARTBEAT_JITTER = 0.1;

  /** Threads that handle responses and write the cache. */
  public static final int IO_THREADS = 4;

  /** Threads that run listeners, unless the builder is given an executor. */
  public static final int LISTENER_THREADS = 4;

  /** Idle threads exit after this time. */
  public static final long THREAD_IDLE_MILLIS = Threads.IDLE_MILLIS;

  private Limits() {}
}
