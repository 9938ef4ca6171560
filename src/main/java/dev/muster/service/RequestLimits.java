package dev.muster.service;

import dev.muster.store.core.Limits;

/** Request limits, in addition to the tree's own {@link Limits}. */
public final class RequestLimits {
  /** The default body limit, which fits the largest node content. */
  public static final int BODY_BYTES_MAX = Limits.NODE_DATA_BYTES_MAX;

  /** The deadline for receiving a whole body, from when reading starts. */
  public static final long BODY_TIMEOUT_MILLIS = 30_000;

  public static final int JSON_BODY_BYTES_MAX = 64 << 10;

  public static final int PAGE_ITEMS_DEFAULT = 100;
  public static final int PAGE_ITEMS_MAX = 1_000;
  public static final int CURSOR_CHARS_MAX = 2_048;

  /** Fits a batch poll of up to 3,000 items. */
  public static final int POLL_BODY_BYTES_MAX = 1 << 20;

  /** The watches of one batch poll, besides its items. */
  public static final int POLL_WATCHES_MAX = 1_000;

  /** The delivery reports of one request. */
  public static final int REPORTS_MAX = 1_000;

  /** Fits a bulk request of up to 500 instances with their metadata. */
  public static final int BULK_BODY_BYTES_MAX = 1 << 20;

  /** Fits a change request, even with Base64 contents. */
  public static final int REQUEST_BODY_BYTES_MAX = 2 << 20;

  /** Fits GitHub's largest event. It is read as a stream, so it needs no heap. */
  public static final int PUSH_EVENT_BYTES_MAX = 25 << 20;

  /** The most tree paths that a batch poll watches, however many items it lists. */
  public static final int POLL_PATHS_MAX = 16;

  /** The total encoded size of item contents in a JSON response. One item may exceed it. */
  public static final int CONTENTS_BYTES_MAX = 4 << 20;

  /** The length of a search term. */
  public static final int SEARCH_CHARS_MAX = 256;

  /** Item content scanned for one page of search results. */
  public static final int SEARCH_BYTES_MAX = 8 << 20;

  public static final int WAIT_SECONDS_MAX = 60;

  /** The fraction by which a long poll may end early, to spread out polls that started together. */
  public static final double WAIT_JITTER = 0.1;

  /** How long a read waits for a revision that this node has not applied yet. */
  public static final long MIN_REVISION_WAIT_MILLIS = 5_000;

  /** Long polls, streams and other waiting requests of this node. */
  public static final int WATCHERS_MAX = 100_000;

  public static final int WATCHERS_PER_ADDRESS_MAX = 20_000;

  /** The interval between an idle stream's bookmarks (progress events and heartbeats). */
  public static final long STREAM_BOOKMARK_MILLIS = 15_000;

  /** A stream whose client has not read anything for this long is closed. */
  public static final long STREAM_STALL_MILLIS = 60_000;

  /** Concurrent imports, exports and copies per node. Each holds whole archives in memory. */
  public static final int CONCURRENT_TRANSFERS_MAX = 4;

  /** Concurrent key searches per node. Each may parse and merge for seconds. */
  public static final int CONCURRENT_KEY_SEARCHES_MAX = 2;

  /** The total size of the diffs that an import reports. The rest is omitted. */
  public static final int TRANSFER_DIFF_CHARS_MAX = 4 << 20;

  /** Instances scanned for one Prometheus target list. */
  public static final int PROMETHEUS_INSTANCES_MAX = 100_000;

  /** The size of a Prometheus target list. */
  public static final int PROMETHEUS_BYTES_MAX = 32 << 20;

  public static final int ENCODED_RESPONSE_BYTES_MAX = 4 << 20;
  public static final long ENCODED_BYTES_MAX = 32 << 20;

  private RequestLimits() {}
}
