package dev.muster.protocol.http;

import dev.muster.config.item.Content;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Content types as clients send them. */
public final class MediaTypes {
  public static final String DEFAULT = Content.TYPE_DEFAULT;

  /** What curl sends of itself with every body; nobody who writes a content means it. */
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
      throw new ServiceException(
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
   * @throws ServiceException {@link ErrorCode#UNSUPPORTED_MEDIA_TYPE}
   */
  public static String ofBody(@Nullable String sent) {
    String type = check(sent == null ? DEFAULT : sent);
    return withoutParameters(type).equals(FORM) ? DEFAULT : type;
  }

  /**
   * Checks a media type, and keeps it as it is.
   *
   * @throws ServiceException {@link ErrorCode#UNSUPPORTED_MEDIA_TYPE}
   */
  public static String check(String type) {
    String trimmed = type.trim();
    if (!Content.isType(trimmed)) {
      throw new ServiceException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE, "Content-Type must be " + Content.TYPE_RULE + ".");
    }
    return trimmed;
  }

  /**
   * Demands that a body is of one of some types, with UTF-8 if it has a charset.
   *
   * @param header in which the refusal lists the types, as {@code Accept-Patch}
   * @throws ServiceException {@link ErrorCode#UNSUPPORTED_MEDIA_TYPE}
   */
  public static void require(@Nullable String sent, String header, String... types) {
    if (sent == null || !isOneOf(sent, types)) {
      throw unsupported(sent, types).header(header, String.join(", ", types));
    }
  }

  /** As {@link #require}; but a body without a type, or with that of a form, is taken for one. */
  public static void requireUnlessDefault(@Nullable String sent, String... types) {
    if (!ofContent(sent).equals(DEFAULT) && !isOneOf(ofContent(sent), types)) {
      throw unsupported(sent, types);
    }
  }

  private static ServiceException unsupported(@Nullable String sent, String... types) {
    return new ServiceException(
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
