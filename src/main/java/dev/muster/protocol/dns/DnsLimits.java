package dev.muster.protocol.dns;

/** The limits of the DNS server. */
public final class DnsLimits {
  /**
   * A sample of this many records is a complete response, even if there are more that do not fit. A
   * smaller sample is marked as truncated.
   */
  public static final int SAMPLE_MIN = 64;

  /** The total size of a TXT record's strings. Strings that do not fit are omitted. */
  public static final int TXT_BYTES_MAX = 1_024;

  /** The size of one TXT string, including its key. */
  static final int TXT_STRING_BYTES_MAX = 255;

  /** Ample for a query: a name has at most 255 bytes, and EDNS options are short. */
  public static final int QUERY_BYTES_MAX = 4_096;

  /** The UDP payload that every resolver accepts (RFC 1035, section 4.2.1). */
  public static final int UDP_PAYLOAD_MIN = 512;

  public static final int UDP_PAYLOAD_MAX = 4_096;
  static final int TCP_PAYLOAD_MAX = 65_535;

  /** Slow queries in flight on workers. Further ones are dropped (UDP) or get SERVFAIL (TCP). */
  public static final int IN_FLIGHT_MAX = 256;

  public static final int CONNECTIONS_MAX = 1_000;
  public static final int CONNECTIONS_PER_ADDRESS_MAX = 100;
  public static final int IDLE_SECONDS = 10;

  /** Names scanned for a case-insensitive match after the exact lookup fails. */
  public static final int SCAN_MAX = 10_000;

  /** Cached instances across all services. */
  public static final int CACHED_INSTANCES_MAX = 200_000;

  /** Instances scanned on an event loop, which takes about two milliseconds. */
  static final int INLINE_INSTANCES_MAX = 5_000;

  /** Records encoded on an event loop. No UDP response has more. */
  static final int INLINE_RECORDS_MAX = 256;

  public static final int TTL_SECONDS_MAX = 3_600;

  private DnsLimits() {}
}
