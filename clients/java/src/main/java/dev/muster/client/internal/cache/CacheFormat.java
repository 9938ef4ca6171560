package dev.muster.client.internal.cache;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The plain form of a cache file: a few header lines, then the content. The first line holds the
 * format and the SHA-256 of the rest.
 */
final class CacheFormat {
  /** The format of version 0.3.0 and earlier, which lacks the line with the cluster. */
  private static final String MAGIC_WITHOUT_CLUSTER = "muster-cache 1 ";

  private static final String MAGIC = "muster-cache 2 ";

  /** The same layout, for an item that is known not to be a secret. Its content does not tell. */
  private static final String MAGIC_NO_SECRET = "muster-cache 3 ";

  private static final Pattern ITEM = Pattern.compile("namespaces/[^/]+/configs/.+");
  private static final int SHA256_HEX_CHARS = 64;

  /** A decoded file. */
  record Entry(String resource, ResourceSnapshot snapshot) {}

  private CacheFormat() {}

  /**
   * Encodes a version.
   *
   * @param tracksSecrets whether the client encrypts secrets, and so marks the items that are none
   */
  static byte[] encode(String resource, ResourceSnapshot snapshot, boolean tracksSecrets) {
    ByteArrayOutputStream rest = new ByteArrayOutputStream();
    rest.writeBytes(
        String.join(
                "\n",
                resource,
                Long.toString(snapshot.asOf()),
                Long.toString(snapshot.modified()),
                snapshot.contentType(),
                snapshot.cluster(),
                "")
            .getBytes(StandardCharsets.UTF_8));
    rest.writeBytes(snapshot.content());
    boolean isMarked = tracksSecrets && !snapshot.isSecret() && ITEM.matcher(resource).matches();
    String head = (isMarked ? MAGIC_NO_SECRET : MAGIC) + sha256(rest.toByteArray()) + "\n";
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
    all.writeBytes(rest.toByteArray());
    return all.toByteArray();
  }

  /** Decodes a file. An item counts as a secret unless it is marked as none. */
  static Entry decode(byte[] all) throws IOException {
    int headChars = MAGIC.length() + SHA256_HEX_CHARS + 1;
    if (all.length < headChars) {
      throw new IOException("the file is truncated");
    }
    byte[] rest = Arrays.copyOfRange(all, headChars, all.length);
    String head = new String(all, 0, headChars, StandardCharsets.US_ASCII);
    boolean isMarked = head.startsWith(MAGIC_NO_SECRET);
    boolean hasCluster = isMarked || head.startsWith(MAGIC);
    String magic = isMarked ? MAGIC_NO_SECRET : hasCluster ? MAGIC : MAGIC_WITHOUT_CLUSTER;
    if (!head.equals(magic + sha256(rest) + "\n")) {
      throw new IOException("checksum mismatch or unknown format");
    }
    String[] lines = new String[hasCluster ? 5 : 4];
    int start = 0;
    for (int i = 0; i < lines.length; i++) {
      int end = start;
      while (rest[end] != '\n') {
        end++;
      }
      lines[i] = new String(rest, start, end - start, StandardCharsets.UTF_8);
      start = end + 1;
    }
    return new Entry(
        lines[0],
        new ResourceSnapshot(
            hasCluster ? lines[4] : "",
            Long.parseLong(lines[1]),
            Long.parseLong(lines[2]),
            lines[3],
            Arrays.copyOfRange(rest, start, rest.length),
            !isMarked && start < rest.length && ITEM.matcher(lines[0]).matches()));
  }

  static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every Java platform has SHA-256.
    }
  }
}
