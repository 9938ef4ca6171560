package dev.muster.gitsource.git;

import dev.muster.config.transfer.TransferLimits;
import java.time.Duration;

/**
 * The limits of one fetch, which has one commit and no history.
 *
 * @param downloadBytes everything that the server sends
 * @param unpackedBytes all objects after decompression, also those outside the source's folder
 * @param objects the number of files and folders, also those outside the source's folder
 * @param idle how long the server may stay silent
 * @param total the duration of the whole fetch
 */
public record GitLimits(
    int downloadBytes, long unpackedBytes, int objects, Duration idle, Duration total) {
  public static final int DOWNLOAD_BYTES_MAX = TransferLimits.ARCHIVE_BYTES_MAX;
  public static final long UNPACKED_BYTES_MAX = 256L << 20;
  public static final int OBJECTS_MAX = 100_000;
  public static final int IDLE_SECONDS_MAX = 20;
  public static final int TOTAL_SECONDS_MAX = 120;

  /** The size of any one file. Git holds a file in memory to resolve deltas against it. */
  public static final int OBJECT_BYTES_MAX = 16 << 20;

  public static final int REDIRECTS_MAX = 5;

  public static final GitLimits DEFAULT =
      new GitLimits(
          DOWNLOAD_BYTES_MAX,
          UNPACKED_BYTES_MAX,
          OBJECTS_MAX,
          Duration.ofSeconds(IDLE_SECONDS_MAX),
          Duration.ofSeconds(TOTAL_SECONDS_MAX));
}
