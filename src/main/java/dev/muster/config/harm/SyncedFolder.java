package dev.muster.config.harm;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The label by which a client says that it copies a whole folder, and not just single items. */
public final class SyncedFolder {
  private static final String LABEL = "muster.folder";

  private SyncedFolder() {}

  /** Returns the label for a folder with a trailing slash, or for "", which is the namespace. */
  public static String label(String folder) {
    return LABEL + "=" + URLEncoder.encode(folder, UTF_8).replace("%2F", "/");
  }

  /** Returns the folder that a client's labels name, or null. */
  public static @Nullable String of(Map<String, String> labels) {
    String encoded = labels.get(LABEL);
    try {
      return encoded == null ? null : URLDecoder.decode(encoded, UTF_8);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }
}
