package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.write.Precondition;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats ETags and parses conditional headers. An ETag is a quoted revision: a node's modified
 * revision, or a collection's subtree revision. {@code "0"} means that the resource does not exist.
 */
public final class EntityTag {

  private static final String GZIP_SUFFIX = "-" + ContentEncoding.GZIP + "\"";

  private EntityTag() {}

  public static String text(long revision) {
    return "\"" + revision + "\"";
  }

  /**
   * Returns the tag of the gzip representation, which needs its own strong tag (RFC 9110, 8.8.3.3).
   * In a precondition, both tags mean the same revision.
   */
  static String gzipText(long revision) {
    return "\"" + revision + GZIP_SUFFIX;
  }

  /** Returns the tag for a 304 response, in the variant that the client sent. */
  static String notModifiedText(RoutingContext context, long revision) {
    String noneMatch = context.request().getHeader(HttpHeaderNames.IF_NONE_MATCH);
    String gzip = gzipText(revision);
    return noneMatch != null && noneMatch.contains(gzip) ? gzip : text(revision);
  }

  /** Parses the If-Match or If-None-Match header of a write. */
  public static Precondition precondition(RoutingContext context) {

    String match = Headers.single(context, HttpHeaderNames.IF_MATCH);
    String noneMatch = Headers.single(context, HttpHeaderNames.IF_NONE_MATCH);
    if (match != null && noneMatch != null) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "Send If-Match or If-None-Match, not both.");
    }
    if (noneMatch != null) {
      if (!noneMatch.trim().equals("*")) {
        throw new MusterException(
            ErrorCode.INVALID_ETAG,
            "On a write, If-None-Match must be '*' (create only), not an entity tag.");
      }
      return new Precondition.Absent();
    }
    if (match == null) {
      return new Precondition.None();
    }
    String tag = match.trim();
    if (tag.equals("*")) {
      return new Precondition.Present();
    }
    if (tag.startsWith("W/")) {
      throw new MusterException(
          ErrorCode.INVALID_ETAG, "If-Match requires a strong entity tag, without the W/ prefix.");
    }
    return new Precondition.Modified(revision(tag));
  }

  /** Returns the revisions in {@code If-None-Match}; empty without the header. */
  public static List<Long> cachedRevisions(RoutingContext context) {
    String noneMatch = Headers.single(context, HttpHeaderNames.IF_NONE_MATCH);
    if (noneMatch == null) {
      return List.of();
    }
    List<Long> revisions = new ArrayList<>(1);
    for (String tag : noneMatch.split(",", -1)) {
      String trimmed = tag.trim();
      // Compressing proxies turn strong tags into weak ones.
      revisions.add(revision(trimmed.startsWith("W/") ? trimmed.substring(2) : trimmed));
    }
    return revisions;
  }

  private static long revision(String tag) {
    if (tag.length() >= 3 && tag.startsWith("\"") && tag.endsWith("\"")) {
      int end = tag.endsWith(GZIP_SUFFIX) ? tag.length() - GZIP_SUFFIX.length() : tag.length() - 1;
      String digits = tag.substring(1, Math.max(1, end));
      if (!digits.isEmpty() && digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
        try {
          return Long.parseLong(digits);
        } catch (NumberFormatException tooLarge) {
          // Rejected below, like any other invalid tag.
        }
      }
    }
    throw new MusterException(
        ErrorCode.INVALID_ETAG,
        "An entity tag must be a revision in double quotes, for example \"42\".");
  }
}
