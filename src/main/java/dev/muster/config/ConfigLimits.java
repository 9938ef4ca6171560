package dev.muster.config;

import dev.muster.format.FormatLimits;

/** The limits on items, metadata, schemas, rollouts, change requests and history. */
public final class ConfigLimits {
  public static final int CONTENT_TYPE_BYTES_MAX = 256;

  // An item's metadata and a release's author and message must fit in one node's attributes.
  public static final int OWNER_BYTES_MAX = 256;
  public static final int DESCRIPTION_BYTES_MAX = 1_024;
  public static final int LABELS_MAX = 32;
  public static final int LABEL_NAME_CHARS_MAX = 63;
  public static final int LABEL_VALUE_CHARS_MAX = 128;

  /** The total size of an item's label names and values. */
  public static final int LABELS_BYTES_MAX = 3 << 10;

  /** Larger contents are parsed on a worker thread, because parsing can take milliseconds. */
  public static final int INLINE_PARSE_BYTES_MAX = 16 << 10;

  /** The attempts for a schema. Each failed attempt means that a concurrent write succeeded. */
  public static final int EDIT_ATTEMPTS_MAX = 32;

  public static final int PROPERTY_KEY_CHARS_MAX = FormatLimits.SINGLE_KEY_CHARS_MAX;
  public static final int PROPERTY_VALUE_BYTES_MAX = 64 << 10;

  /** The number of namespaces whose item count is cached. */
  public static final int CACHED_COUNTS_MAX = 1 << 12;

  /** The items per namespace. A namespace's quota can be lower. */
  public static final long ITEMS_MAX = 10_000_000;

  public static final int SCHEMA_BYTES_MAX = FormatLimits.SCHEMA_BYTES_MAX;
  public static final int SCHEMAS_MAX = 1_000;

  /** The schema violations that one response reports. */
  public static final int VIOLATIONS_MAX = 100;

  /** The number, size and validation time of the existing items that a new schema is checked on. */
  public static final int SCHEMA_ITEMS_MAX = 10_000;

  public static final long SCHEMA_ITEMS_BYTES_MAX = 64L << 20;
  public static final long SCHEMA_ITEMS_MILLIS_MAX = 10_000;

  /** The size of each node's cache of compiled schemas, in entries and in source bytes. */
  public static final int COMPILED_SCHEMAS_MAX = 256;

  public static final long COMPILED_BYTES_MAX = 4L << 20;

  /** The size of a rollout's list of client names, and of its list of addresses. */
  public static final int ROLLOUT_NAMES_BYTES_MAX = 2 << 10;

  /** The size of each node's cache of parsed rollout plans. */
  public static final int CACHED_PLANS_MAX = 256;

  public static final int ROLLOUT_STEPS_MAX = 16;
  public static final long ROLLOUT_WAIT_MILLIS_MIN = 1_000;
  public static final long ROLLOUT_WAIT_MILLIS_MAX = 30L * 86_400_000;
  public static final int ROLLOUT_REASON_CHARS_MAX = 1_000;
  public static final long ROLLOUT_BAKE_MILLIS_MAX = 86_400_000;
  public static final int ROLLOUT_METRIC_URL_CHARS_MAX = 256;
  public static final int ROLLOUT_METRIC_QUERY_BYTES_MAX = 1 << 10;

  /** The processes that the steps of one rollout select. */
  public static final int ROLLOUT_CANARIES_MAX = 5_000;

  /** The highest value that a rollout's {@code failuresMax} can have. */
  public static final int ROLLOUT_FAILURES_MAX = 10_000;

  public static final int REPORT_REASON_CHARS_MAX = 256;

  /** How long a delivery record is retained. */
  public static final long DELIVERY_RETENTION_MILLIS = 86_400_000;

  /** How much longer a record may be retained after its page is merged with others. */
  public static final long DELIVERY_MERGE_WINDOW_MILLIS = DELIVERY_RETENTION_MILLIS / 8;

  /** The number of an item's revisions that are listed for one client, newest first. */
  public static final int DELIVERIES_PER_CLIENT_MAX = 5;

  /**
   * The size of one item's delivery records on one node. Beyond it, old records are dropped, except
   * for the latest ones of running processes.
   */
  public static final int DELIVERIES_BYTES_MAX = 2 << 20;

  /** All delivery records together may use the data budget divided by this number. */
  public static final int DELIVERY_BUDGET_DIVISOR = 16;

  public static final int DELIVERY_PAGES_MAX = 32;

  /** A page of delivery records that exceeds this size is not merged with others. */
  public static final int DELIVERY_PAGE_BYTES = 48 << 10;

  public static final int DELIVERY_BATCH_MAX = 500;

  /** The delivery records that a node queues for writing. Further records are dropped. */
  public static final int PENDING_DELIVERIES_MAX = 100_000;

  /** The recent records that each node caches, so that a repeated read is not recorded twice. */
  public static final int CACHED_DELIVERIES_MAX = 50_000;

  /** The approvals that a namespace can require, and that a change request stores. */
  public static final int APPROVALS_MAX = 10;

  /** The freeze windows per namespace. */
  public static final int FREEZES_MAX = 16;

  public static final int FREEZE_REASON_BYTES_MAX = 200;

  /** The open change requests per namespace. */
  public static final int REQUESTS_OPEN_MAX = 200;

  /** Closed requests are evicted after this time, or once a namespace has too many requests. */
  public static final int REQUEST_RETENTION_DAYS = 90;

  public static final int RETAINED_REQUESTS_MAX = 1_000;

  /** The closed requests that are evicted when a new one is created. */
  public static final int REQUEST_EVICTION_BATCH_MAX = 16;

  /** A request with more items counts against {@link #RETAINED_LARGE_REQUEST_ITEMS_MAX}. */
  public static final int SMALL_REQUEST_ITEMS_MAX = 32;

  /**
   * The items of a namespace's closed requests that exceed {@link #SMALL_REQUEST_ITEMS_MAX}. Each
   * is a node, and a namespace must stay small enough to be deleted.
   */
  public static final int RETAINED_LARGE_REQUEST_ITEMS_MAX = 4_000;

  public static final int REQUEST_ITEMS_MAX = 1_000;

  /** The items of a folder that is renamed or deleted. One transaction may hold fewer. */
  public static final int FOLDER_ITEMS_MAX = 2_500;

  /** The two names of a rename, which must fit in the origin of its change request. */
  public static final int RENAME_NAMES_BYTES_MAX = 1_024;

  /** Slightly below the limit for a release's message, which also names the change request. */
  public static final int REQUEST_MESSAGE_BYTES_MAX = 2_000;

  /** The total size of a request's contents, which are published in one transaction. */
  public static final int REQUEST_BYTES_MAX = 8 << 20;

  /** The aborted canaries that a namespace's timeline lists. */
  public static final int RETAINED_ABORTS_MAX = 200;

  /**
   * The aborted requests of a namespace that keep their contents, which count against its quota.
   */
  public static final int RETAINED_ABORTED_CONTENTS_MAX = 10;

  public static final int RETAINED_RELEASES_DEFAULT = 100;
  public static final int RETAINED_RELEASES_MAX = 1_000;

  /** The total size of an item's releases. The newest content is retained whatever its size. */
  public static final long RELEASES_BYTES_MAX = 8 << 20;

  public static final int HISTORY_DAYS_MAX = 3_650;
  public static final int DELETED_DAYS_DEFAULT = 30;

  /**
   * The entries that one page of a filtered list scans. The page then ends, even if it is not full.
   */
  public static final int PAGE_SCAN_MAX = 10_000;

  private ConfigLimits() {}
}
