package dev.muster.config;

import dev.muster.format.FormatLimits;

/** The limits of items, their metadata, schemas and histories, in one place. */
public final class ConfigLimits {
  public static final int CONTENT_TYPE_BYTES_MAX = 256;

  // Metadata. An item's, with what a release says beside it, fits into a node's attributes.
  public static final int OWNER_BYTES_MAX = 256;
  public static final int DESCRIPTION_BYTES_MAX = 1_024;
  public static final int LABELS_MAX = 32;
  public static final int LABEL_NAME_CHARS_MAX = 63;
  public static final int LABEL_VALUE_CHARS_MAX = 128;

  /** Names and values together. */
  public static final int LABELS_BYTES_MAX = 3 << 10;

  /** Larger contents are parsed by a worker: it may take milliseconds. */
  public static final int PARSED_AT_ONCE_BYTES_MAX = 16 << 10;

  /**
   * How often a change of a part of an item is made anew when others write it meanwhile. Each try
   * that fails means that another one got through.
   */
  public static final int EDIT_ATTEMPTS_MAX = 32;

  public static final int PROPERTY_KEY_CHARS_MAX = FormatLimits.SINGLE_KEY_CHARS_MAX;
  public static final int PROPERTY_VALUE_BYTES_MAX = 64 << 10;

  /** Namespaces whose items are kept counted. */
  public static final int COUNTED_MAX = 1 << 12;

  /** Of a namespace; it can be given less. */
  public static final long ITEMS_MAX = 10_000_000;

  public static final int SCHEMA_BYTES_MAX = FormatLimits.SCHEMA_BYTES_MAX;
  public static final int SCHEMAS_MAX = 1_000;

  /** Of what violates schemas, the first so many places are told. */
  public static final int VIOLATIONS_MAX = 100;

  /** Existing items that a new schema is checked against: how many, how much, for how long. */
  public static final int SCHEMA_ITEMS_MAX = 10_000;

  public static final long SCHEMA_ITEMS_BYTES_MAX = 64L << 20;
  public static final long SCHEMA_ITEMS_MILLIS_MAX = 10_000;

  /** Schemas that are kept compiled on each node: how many, and the bytes that they are made of. */
  public static final int COMPILED_SCHEMAS_MAX = 256;

  public static final long COMPILED_BYTES_MAX = 4L << 20;

  /** The clients that a rollout names, and the same for their addresses. */
  public static final int ROLLOUT_NAMES_BYTES_MAX = 2 << 10;

  /** Plans of rollouts that are kept as they were read, on each node. */
  public static final int PLANS_KEPT_MAX = 256;

  public static final int ROLLOUT_STEPS_MAX = 16;
  public static final long ROLLOUT_WAIT_MILLIS_MIN = 1_000;
  public static final long ROLLOUT_WAIT_MILLIS_MAX = 30L * 86_400_000;
  public static final int ROLLOUT_WHY_CHARS_MAX = 512;

  /** Clients that may say that they could not apply a content. */
  public static final int ROLLOUT_FAILURES_MAX = 10_000;

  public static final int REPORT_REASON_CHARS_MAX = 256;

  /** After which it is forgotten that a client was given something. */
  public static final long DELIVERIES_KEPT_MILLIS = 86_400_000;

  /** By how much later, at most, where it is kept together with what others were given. */
  public static final long DELIVERIES_MERGED_MILLIS = DELIVERIES_KEPT_MILLIS / 8;

  /** Revisions of an item that are known of one client. */
  public static final int DELIVERIES_OF_CLIENT_MAX = 5;

  /** Of one item, as each node writes them down; then older revisions go. */
  public static final int DELIVERIES_BYTES_MAX = 2 << 20;

  /** Of all items together: this part of the data budget. */
  public static final int DELIVERIES_SHARE = 16;

  public static final int DELIVERY_PAGES_MAX = 32;

  /** A page that weighs more stays by itself. */
  public static final int DELIVERY_PAGE_BYTES = 48 << 10;

  public static final int DELIVERIES_AT_ONCE_MAX = 500;

  /** Not yet written, on each node; more are not known. */
  public static final int DELIVERIES_WAITING_MAX = 100_000;

  /** Those that are not written twice if the client asks again, on each node. */
  public static final int DELIVERIES_REMEMBERED_MAX = 50_000;

  /** Approvals that a namespace may demand, and that a change request keeps. */
  public static final int APPROVALS_MAX = 10;

  /** Windows of a namespace in which nothing changes. */
  public static final int FREEZES_MAX = 16;

  public static final int FREEZE_REASON_BYTES_MAX = 200;

  /** Change requests of a namespace that are neither published nor withdrawn. */
  public static final int REQUESTS_OPEN_MAX = 200;

  /** Ended ones are forgotten after this, or when there are more than so many in all. */
  public static final int REQUESTS_KEPT_DAYS = 90;

  public static final int REQUESTS_KEPT_MAX = 1_000;

  /** With each one that is made. */
  public static final int REQUESTS_FORGOTTEN_AT_ONCE_MAX = 16;

  public static final int REQUEST_ITEMS_MAX = 32;

  /** A little less than that of a release, which tells the number of the request as well. */
  public static final int REQUEST_MESSAGE_BYTES_MAX = 2_000;

  /** The contents of a request together: they are published in one transaction. */
  public static final int REQUEST_BYTES_MAX = 768 << 10;

  public static final int RELEASES_KEPT_DEFAULT = 100;
  public static final int RELEASES_KEPT_MAX = 1_000;

  /** Of an item's releases together; the newest content stays, however large. */
  public static final long RELEASES_BYTES_MAX = 8 << 20;

  public static final int HISTORY_DAYS_MAX = 3_650;
  public static final int DELETED_DAYS_DEFAULT = 30;

  /** Items that a page of a filtered listing looks at; it then ends, even if it is not full. */
  public static final int PAGE_LOOKED_AT_MAX = 10_000;

  private ConfigLimits() {}
}
