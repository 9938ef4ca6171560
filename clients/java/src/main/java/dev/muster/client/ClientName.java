package dev.muster.client;

import java.security.SecureRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates and generates client names. */
final class ClientName {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Pattern VALID =
      Pattern.compile("[!-.0-~]{1," + Limits.CLIENT_NAME_LENGTH_MAX + "}");

  private ClientName() {}

  static String validate(String name) {
    if (!VALID.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a client name must be 1 to "
              + Limits.CLIENT_NAME_LENGTH_MAX
              + " visible ASCII characters, without spaces or slashes");
    }
    return name;
  }

  /** Generates a unique name from the hostname, the process id and a random suffix. */
  static String unique() {
    return unique(System.getenv("HOSTNAME"), System.getenv("COMPUTERNAME"));
  }

  /** Uses the first non-blank hostname. Avoids a lookup, which can take seconds without DNS. */
  static String unique(@Nullable String... hosts) {
    String host = "java";
    for (String each : hosts) {
      if (each != null && !each.isBlank()) {
        host = each;
        break;
      }
    }
    String sanitized = host.replaceAll("[^A-Za-z0-9._-]", "-");
    return sanitized.substring(0, Math.min(sanitized.length(), Limits.CLIENT_NAME_LENGTH_MAX / 2))
        + "-"
        + ProcessHandle.current().pid()
        + "-"
        + Long.toHexString(RANDOM.nextLong());
  }
}
