package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.write.Precondition;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats ETags and parses conditional headers. An ETag is a quoted revision: a node's modified
 * revision, or a collection's subtree revision. {@code "0"} means that the resource does not exist.
 */
public final class EntityTag {

  private static final String GZIP_SUFFIX = "-" + ContentEncoding.GZIP + "\"";

  private static final String ANY = "*";
  private static final Pattern QUOTED = Pattern.compile("(W/)?\"[^\"]*\"");

  /**
   * A revision's tag as a client may have received it. A proxy that compresses a response makes its
   * tag weak (nginx) or appends the encoding (Apache, Caddy), but the revision is the same.
   */
  private static final Pattern RECEIVED =
      Pattern.compile("(?:W/)?(\"?)([0-9]{1,19})(?:-(?:gzip|br|zstd|deflate)){0,2}\\1");

  /** A comma between two tags. Another server's tag may have commas inside its quotes. */
  private static final Pattern SEPARATOR = Pattern.compile("(?<=\")\\s*,\\s*(?=(W/)?\")");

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
      if (!noneMatch.trim().equals(ANY)) {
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
    if (tag.equals(ANY)) {
      return new Precondition.Present();
    }
    Long revision = revision(tag);
    if (revision == null) {
      throw invalid();
    }
    return new Precondition.Modified(revision);
  }

  /** Returns whether a read has {@code If-None-Match: *}, which every existing resource matches. */
  public static boolean matchesAny(RoutingContext context) {
    HttpServerRequest request = context.request();
    return ANY.equals(request.getHeader(HttpHeaderNames.IF_NONE_MATCH))
        && (request.method() == HttpMethod.GET || request.method() == HttpMethod.HEAD);
  }

  /**
   * Returns the revisions in {@code If-None-Match}; empty without the header.
   *
   * <p>A cache may send {@code *} or tags of its own, which a plain read skips. A long poll fails
   * instead, because it would return at once and its client would spin.
   */
  public static List<Long> cachedRevisions(RoutingContext context) {
    String noneMatch = Headers.single(context, HttpHeaderNames.IF_NONE_MATCH);
    if (noneMatch == null) {
      return List.of();
    }
    List<Long> revisions = new ArrayList<>(1);
    for (String tag : SEPARATOR.split(noneMatch.trim(), -1)) {
      Long revision = revision(tag);
      if (revision != null) {
        revisions.add(revision);
      } else if (!(noneMatch.equals(ANY) || QUOTED.matcher(tag).matches())
          || Headers.waitSeconds(context) > 0) {
        throw invalid();
      }
    }
    return Collections.unmodifiableList(revisions);
  }

  /** Returns the revision of a tag in a header, which needs its quotes, or null. */
  private static @Nullable Long revision(String tag) {
    return tag.endsWith("\"") ? parse(tag) : null;
  }

  /** Returns the revision of an ETag with or without its quotes, or null if it is not Muster's. */
  public static @Nullable Long parse(String tag) {
    Matcher matcher = RECEIVED.matcher(tag);
    try {
      return matcher.matches() ? Long.valueOf(matcher.group(2)) : null;
    } catch (NumberFormatException tooLarge) {
      return null;
    }
  }

  private static MusterException invalid() {
    return new MusterException(
        ErrorCode.INVALID_ETAG,
        "An entity tag must be a revision in double quotes, for example \"42\".");
  }
}
