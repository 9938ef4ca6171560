package dev.muster.store.memory;

/** Divides this JVM's heap among its uses. Caches also have fixed limits for large heaps. */
public final class Heap {
  private static final long BYTES = Runtime.getRuntime().maxMemory();

  /** Fixed overhead: the framework, the Raft log's entry cache and one large parse. */
  private static final long BASELINE_BYTES = 96L << 20;

  /**
   * The maximum size of the tree: a fifth of the remaining heap. A tree can occupy twice its
   * nominal size, installing a snapshot holds two trees, and the last fifth is for the buffers
   * below.
   */
  public static final long DATA_BYTES = Math.max(BYTES / 16, (BYTES - BASELINE_BYTES) / 5);

  public static final long WATCH_HISTORY_BYTES = BYTES / 16;
  public static final long PARSED_CACHE_BYTES = BYTES / 16;
  public static final long APPLICATION_INDEX_BYTES = BYTES / 16;
  public static final long DELIVERY_CACHE_BYTES = BYTES / 32;
  public static final long RESPONSE_CACHE_BYTES = BYTES / 64;
  public static final long INSTANCE_CACHE_BYTES = BYTES / 32;
  public static final long LABEL_VIEW_BYTES = BYTES / 32;
  public static final long STATUS_CACHE_BYTES = BYTES / 128;
  public static final long EUREKA_REGISTRY_BYTES = BYTES / 32;
  public static final long REQUEST_BODY_BYTES = BYTES / 32;
  public static final long UNCOMMITTED_BYTES = BYTES / 8;

  /** Limits the text being parsed concurrently. A syntax tree can be fifty times as large. */
  public static final int PARSING_CHARS = (int) Math.min(BYTES / 512, Integer.MAX_VALUE);

  /** Limits concurrent imports and exports. Each can hold 100 MiB. */
  public static final int TRANSFERS = (int) Math.max(1, BYTES / (512 << 20));

  /** Limits concurrent validations of config publishes. Each holds the parsed and merged layers. */
  public static final int PUBLISH_CHECKS = (int) Math.max(1, BYTES / (256 << 20));

  /** Limits the effective configurations that are loaded and merged for readers at one time. */
  public static final long MERGE_BYTES = BYTES / 4;

  /** The budget for connections, waiting requests, watches and subscribers. */
  public static final ClientMemory CLIENTS = new ClientMemory(BYTES / 4);

  /** The budget for Git commits, and for the instances and keys that bridges read. */
  public static final FetchMemory FETCHES = new FetchMemory(BYTES / 3);

  /** Unsent HTTP responses. They occupy direct memory, whose default limit is the heap's size. */
  public static final long UNSENT_BYTES = BYTES / 4;

  /** The buffered input or output at which a node stops reading from a connection. */
  public static final long CONNECTION_BUFFER_BYTES = BYTES / 512;

  /** The probes of health checks that may be in flight on borrowed file descriptors. */
  public static final int EXTRA_PROBES = (int) Math.min(BYTES / (256 << 10), 8_192);

  private static final long FULL_SIZE_BYTES = 2L << 30;

  private Heap() {}

  /** Scales a table's maximum size down in proportion on heaps below 2 GiB. */
  public static int scaled(int entriesMax) {
    return (int) (entriesMax * Math.min(BYTES, FULL_SIZE_BYTES) / FULL_SIZE_BYTES);
  }
}
