package dev.muster.client.internal.transport;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Builds percent-encoded API paths. */
public final class ApiPaths {
  public static final int SAFE_NAME_BYTES_MAX = 900;
  public static final int SAFE_NAME_SEGMENTS_MAX = 30;
  private static final String UNRESERVED =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

  private ApiPaths() {}

  public static String namespace(String namespace) {
    return "namespaces/" + encode(namespace, "");
  }

  /** Returns an item's path. Slashes in its name are not encoded. */
  public static String item(String namespace, String item) {
    return namespace(namespace) + "/configs/" + encode(item, "/");
  }

  /**
   * Returns the path of a delivery report.
   *
   * @param failure why the item could not be applied, or null if it is valid
   */
  public static String report(
      String namespace,
      String item,
      long revision,
      @Nullable String failure,
      boolean needsRestart) {
    String path = namespace(namespace) + "/reports/" + encode(item, "/") + "?revision=" + revision;
    if (failure != null) {
      return path + "&failed=" + encode(failure, "");
    }
    return needsRestart ? path + "&restart=true" : path;
  }

  /**
   * Returns whether the name is certainly valid, so that it cannot make the servers reject a whole
   * batch poll. The servers may accept other names too.
   */
  public static boolean isSafeItemName(String name) {
    String[] segments = name.split("/", -1);
    return name.getBytes(StandardCharsets.UTF_8).length <= SAFE_NAME_BYTES_MAX
        && segments.length <= SAFE_NAME_SEGMENTS_MAX
        && Arrays.stream(segments).allMatch(ApiPaths::isValidSegment);
  }

  private static boolean isValidSegment(String segment) {
    return !segment.isEmpty()
        && !segment.equals(".")
        && !segment.equals("..")
        && segment.codePoints().allMatch(ApiPaths::isAllowed);
  }

  /** Returns false for control characters, unpaired surrogates and Unicode noncharacters. */
  private static boolean isAllowed(int codePoint) {
    return !Character.isISOControl(codePoint)
        && !(codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE)
        && (codePoint & 0xFFFE) != 0xFFFE
        && !(codePoint >= 0xFDD0 && codePoint <= 0xFDEF);
  }

  public static String instances(String namespace, String service) {
    return namespace(namespace) + "/services/" + encode(service, "") + "/instances";
  }

  public static String instance(String namespace, String service, String id) {
    return instances(namespace, service) + "/" + encode(id, "");
  }

  public static String session(String id) {
    return "sessions/" + encode(id, "");
  }

  /** Returns the path of a named resource, such as a counter or a queue. */
  public static String named(String namespace, String collection, String name) {
    return namespace(namespace) + "/" + collection + "/" + encode(name, "");
  }

  public static String election(String namespace, String election) {
    return namespace(namespace) + "/elections/" + encode(election, "");
  }

  public static String encode(String name, String alsoUnreserved) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a name must not be empty");
    }
    StringBuilder out = new StringBuilder(name.length() + 8);
    for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xFF);
      if (UNRESERVED.indexOf(c) >= 0 || alsoUnreserved.indexOf(c) >= 0) {
        out.append(c);
      } else {
        out.append('%')
            .append(Character.toUpperCase(Character.forDigit((b >> 4) & 0xF, 16)))
            .append(Character.toUpperCase(Character.forDigit(b & 0xF, 16)));
      }
    }
    return out.toString();
  }
}
