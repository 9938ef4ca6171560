package dev.muster.discovery.health.check;

/** The limits of active checks. */
public final class CheckLimits {
  /** Checks per instance. */
  public static final int CHECKS_MAX = 8;

  public static final int ID_LENGTH_MAX = 32;

  public static final long INTERVAL_MILLIS_MIN = 1_000;
  public static final long INTERVAL_MILLIS_MAX = 86_400_000;
  public static final long INTERVAL_MILLIS_DEFAULT = 10_000;

  /** Probes of one check never overlap, so a slow one delays the next. */
  public static final long TIMEOUT_MILLIS_MIN = 100;

  public static final long TIMEOUT_MILLIS_MAX = 60_000;
  public static final long TIMEOUT_MILLIS_DEFAULT = 3_000;

  public static final int THRESHOLD_MAX = 1_000;
  public static final int HEALTHY_THRESHOLD_DEFAULT = 1;
  public static final int UNHEALTHY_THRESHOLD_DEFAULT = 3;

  public static final int PATH_BYTES_MAX = 8 << 10;
  public static final int REQUEST_BODY_BYTES_MAX = 64 << 10;
  public static final int HEADERS_MAX = 64;
  public static final int HEADER_NAME_LENGTH_MAX = 64;
  public static final int HEADER_VALUE_BYTES_MAX = 16 << 10;
  public static final int STATUS_RANGES_MAX = 8;
  public static final int BODY_CONTAINS_BYTES_MAX = 256;
  public static final int SERVER_NAME_LENGTH_MAX = 253;

  /** Large enough for a certificate chain. */
  public static final int CA_BYTES_MAX = 16 << 10;

  public static final int GRPC_SERVICE_BYTES_MAX = 128;

  /** The part of a response body that is searched for the expected text. */
  public static final int BODY_BYTES_MAX = 64 << 10;

  /** A probe's output in UTF-8. Longer output is truncated. */
  public static final int OUTPUT_BYTES_MAX = 512;

  /** The concurrent probes that a node always has room for. It borrows descriptors for more. */
  public static final int PROBES_IN_FLIGHT_MIN = 512;

  /** A node's concurrent requests for probes by its peers: half of all its requests to them. */
  public static final int CONFIRMATIONS_IN_FLIGHT_MAX = 1_024;

  /**
   * The first probe starts within the interval or this time, whichever is shorter, so that a long
   * interval does not delay a new instance.
   */
  public static final long FIRST_PROBE_WITHIN_MILLIS_MAX = 30_000;

  private CheckLimits() {}
}
