package dev.muster.protocol.http;

import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Validates and normalizes the Content-Type of requests. */
public final class MediaTypes {
  public static final String DEFAULT = Content.TYPE_DEFAULT;

  /** The default Content-Type of curl, which is never the intended type of stored content. */
  private static final String FORM = "application/x-www-form-urlencoded";

  private MediaTypes() {}

  /**
   * Returns the type to store a configuration item with: as {@link #ofBody}, but never multipart.
   */
  public static String ofContent(@Nullable String sent) {
    rejectMultipart(sent);
    return ofBody(sent);
  }

  /** Rejects a form upload, whose envelope would be mistaken for the file. */
  public static void rejectMultipart(@Nullable String sent) {
    if (sent != null && withoutParameters(sent).equals("multipart/form-data")) {
      throw new MusterException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "Multipart forms are not supported. Send the file as the request body, for example with `curl --data-binary @FILE`.");
    }
  }

  public static String withoutParameters(String type) {
    return type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the type as sent, or {@link #DEFAULT} if it is missing or curl's default.
   *
   * @throws MusterException {@link ErrorCode#UNSUPPORTED_MEDIA_TYPE}
   */
  public static String ofBody(@Nullable String sent) {
    String type = check(sent == null ? DEFAULT : sent);
    return isCurlDefault(type) ? DEFAULT : type;
  }

  public static boolean isCurlDefault(@Nullable String sent) {
    return sent != null && withoutParameters(sent).equals(FORM);
  }

  /**
   * Validates a media type and returns it trimmed.
   *
   * @throws MusterException {@link ErrorCode#UNSUPPORTED_MEDIA_TYPE}
   */
  public static String check(String type) {
    String trimmed = type.trim();
    if (!Content.isType(trimmed)) {
      throw new MusterException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE, "Content-Type must be " + Content.TYPE_RULE + ".");
    }
    return trimmed;
  }

  /**
   * Requires one of the types, and UTF-8 if there is a charset.
   *
   * @param header the response header that lists the supported types, such as {@code Accept-Patch}
   * @throws MusterException {@link ErrorCode#UNSUPPORTED_MEDIA_TYPE}
   */
  public static void require(@Nullable String sent, String header, String... types) {
    if (sent == null || !isOneOf(sent, types)) {
      throw unsupported(sent, types).header(header, String.join(", ", types));
    }
  }

  /** Like {@link #require}, but also accepts a missing type, {@link #DEFAULT} or curl's default. */
  public static void requireUnlessDefault(@Nullable String sent, String... types) {
    if (!ofContent(sent).equals(DEFAULT) && !isOneOf(ofContent(sent), types)) {
      throw unsupported(sent, types);
    }
  }

  private static MusterException unsupported(@Nullable String sent, String... types) {
    return new MusterException(
        ErrorCode.UNSUPPORTED_MEDIA_TYPE,
        (sent == null ? "Missing Content-Type" : "Unsupported Content-Type '" + sent + "'")
            + ". Send "
            + String.join(" or ", types)
            + ".");
  }

  private static boolean isOneOf(String sent, String... types) {
    String[] parts = sent.toLowerCase(Locale.ROOT).replace("\"", "").split(";", -1);
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].trim();
      if (parameter.startsWith("charset=") && !parameter.equals("charset=utf-8")) {
        return false;
      }
    }
    return Arrays.asList(types).contains(parts[0].trim());
  }
}
