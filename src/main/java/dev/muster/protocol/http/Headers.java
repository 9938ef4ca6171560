package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.RequestLimits;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import org.jboss.resteasy.reactive.common.util.MediaTypeHelper;
import org.jspecify.annotations.Nullable;

/** Parses request headers and rejects malformed values. */
public final class Headers {
  private static final String WANTS_EVENTS = Headers.class.getName() + ".wantsEvents";
  private static final String WAIT_LIMIT = Headers.class.getName() + ".waitLimit";

  private static final String WAIT = "wait";
  private static final String EVENTS = "text/event-stream";
  private static final AsciiString PREFER = AsciiString.cached("Prefer");

  public static final String MIN_REVISION = "Muster-Min-Revision";
  public static final String LAST_EVENT_ID = "Last-Event-ID";

  private Headers() {}

  /** Returns the header's value, or null if it is missing. Rejects a repeated header. */
  public static @Nullable String single(RoutingContext context, CharSequence name) {
    String value = context.request().headers().get(name);
    if (value == null) {
      return null;
    }
    List<String> values = context.request().headers().getAll(name);
    if (values.size() > 1) {
      throw invalid(name.toString(), "was sent more than once");
    }
    return value;
  }

  static MusterException invalid(String header, String rule) {
    return new MusterException(ErrorCode.INVALID_HEADER, "The " + header + " header " + rule + ".")
        .with("header", header);
  }

  /** Returns the revision in a header, or -1 if it was not sent. */
  public static long revision(RoutingContext context, String name) {
    String value = single(context, name);
    if (value == null) {
      return -1;
    }
    long revision = Numbers.parseNonNegative(value);
    if (revision < 0) {
      throw invalid(name, "must be a revision (a non-negative integer, digits only)");
    }
    return revision;
  }

  /** Returns the seconds in {@code Prefer: wait=N}, capped at the limit, or 0 if absent. */
  public static int waitSeconds(RoutingContext context) {
    int limit = context.get(WAIT_LIMIT, RequestLimits.WAIT_SECONDS_MAX);
    return (int) Math.min(requestedSeconds(context), limit);
  }

  /** Lowers the limit of {@link #waitSeconds} for one request. */
  public static void limitWait(RoutingContext context, int seconds) {
    context.put(WAIT_LIMIT, seconds);
  }

  /**
   * Like {@link #waitSeconds}, but rejects instead of capping, for clients that would misread an
   * early response.
   *
   * @throws MusterException {@link ErrorCode#WAIT_TOO_LONG}
   */
  public static int strictWaitSeconds(RoutingContext context) {
    long seconds = requestedSeconds(context);
    if (seconds > RequestLimits.WAIT_SECONDS_MAX) {
      throw new MusterException(
              ErrorCode.WAIT_TOO_LONG,
              "The wait time must be at most %s seconds, not %s. Repeat the request to wait longer."
                  .formatted(RequestLimits.WAIT_SECONDS_MAX, seconds))
          .with("value", seconds)
          .with("max", RequestLimits.WAIT_SECONDS_MAX);
    }
    return (int) seconds;
  }

  /** Returns whether the request has {@code Prefer: return=minimal}. */
  public static boolean prefersMinimal(RoutingContext context) {
    for (String preferences : context.request().headers().getAll(PREFER)) {
      if (preferences.contains("return=minimal")) {
        return true;
      }
    }
    return false;
  }

  private static long requestedSeconds(RoutingContext context) {
    return requestedSeconds(context.request().headers().getAll(PREFER));
  }

  /** Returns the first wait in the values of Prefer, or 0. RFC 7240 allows ignoring the rest. */
  static long requestedSeconds(List<String> values) {
    for (String value : values) {
      for (int start = 0; start < value.length(); ) {
        int end = start;
        while (end < value.length() && value.charAt(end) != ',' && value.charAt(end) != ';') {
          end++;
        }
        String preference = value.substring(start, end).trim();
        if (preference.regionMatches(true, 0, WAIT, 0, WAIT.length())) {
          String rest = preference.substring(WAIT.length()).trim();
          if (rest.isEmpty() || rest.startsWith("=")) {
            return parseSeconds(rest.isEmpty() ? "" : rest.substring(1));
          }
        }
        start = end + 1;
      }
    }
    return 0;
  }

  private static long parseSeconds(String text) {
    long seconds = Numbers.parseNonNegative(text.trim().replace("\"", ""));
    if (seconds < 0) {
      throw new MusterException(
              ErrorCode.INVALID_HEADER,
              "'Prefer: wait=' must be a whole number of seconds, at most "
                  + RequestLimits.WAIT_SECONDS_MAX
                  + ".")
          .with("header", "Prefer");
    }
    return seconds;
  }

  /**
   * Rejects an Accept header that the framework cannot parse. It would fail during negotiation, and
   * again while sending that error.
   *
   * @throws MusterException {@link ErrorCode#INVALID_HEADER}
   */
  static void checkAccept(HttpServerRequest request) {
    for (String accept : request.headers().getAll(HttpHeaderNames.ACCEPT)) {
      if (accept.equals("*/*") || accept.equals(HttpResult.JSON)) {
        continue;
      }
      try {
        // Add a second type, because sorting a single one does not parse its weight.
        List<MediaType> types = new ArrayList<>(MediaTypeHelper.parseHeader(accept));
        types.add(MediaType.WILDCARD_TYPE);
        MediaTypeHelper.sortByWeight(types);
      } catch (RuntimeException malformed) {
        throw invalid(
            "Accept",
            "must be a list of media types, for example 'application/json, text/plain;q=0.5'");
      }
    }
  }

  /**
   * Hides Accept from the framework, whose negotiation adds 10% to a read's cost and cannot handle
   * types that depend on the stored content. RFC 9110 (12.5.1) allows ignoring the header, so it
   * only selects event streams.
   */
  public static void hideAccept(RoutingContext context) {
    if (acceptsEvents(context.request())) {
      context.put(WANTS_EVENTS, true);
    }
    context.request().headers().remove(HttpHeaderNames.ACCEPT);
  }

  /** Like {@link #wantsEvents}, before {@link #hideAccept}. */
  public static boolean acceptsEvents(HttpServerRequest request) {
    String accept = request.getHeader(HttpHeaderNames.ACCEPT);
    // A stream never ends, so HEAD returns the headers of the plain response.
    return accept != null
        && request.method() != HttpMethod.HEAD
        && accept.trim().regionMatches(true, 0, EVENTS, 0, EVENTS.length());
  }

  /** Returns whether Accept lists server-sent events first. */
  public static boolean wantsEvents(RoutingContext context) {
    return context.get(WANTS_EVENTS) != null;
  }
}
