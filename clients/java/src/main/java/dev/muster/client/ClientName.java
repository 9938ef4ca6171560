package dev.muster.client;

import dev.muster.client.internal.framework.HostName;
import java.security.SecureRandom;
import java.util.regex.Pattern;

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
    return unique(HostName.find());
  }

  static String unique(String host) {
    String sanitized = host.replaceAll("[^A-Za-z0-9._-]", "-");
    return sanitized.substring(0, Math.min(sanitized.length(), Limits.CLIENT_NAME_LENGTH_MAX / 2))
        + "-"
        + ProcessHandle.current().pid()
        + "-"
        + Long.toHexString(RANDOM.nextLong());
  }
}
