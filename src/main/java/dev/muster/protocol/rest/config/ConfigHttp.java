package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.ConfigStreamService.StreamOptions;
import dev.muster.service.config.Tracking;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/** Parameter and response helpers for the configuration resources. */
public final class ConfigHttp {
  private ConfigHttp() {}

  public static Tracking tracking(PollParams poll) {
    boolean sendsContent =
        context().request().method() != HttpMethod.HEAD && !EntityTag.matchesAny(context());
    return new Tracking(poll.normalizedQuery(), sendsContent);
  }

  public static HttpResult markCanary(HttpResult response, boolean canary) {
    return canary ? response.withHeader("Muster-Rollout", "true") : response;
  }

  public static @Nullable String checkSearchLength(String parameter, @Nullable String text) {
    if (text != null && (text.isEmpty() || text.length() > RequestLimits.SEARCH_CHARS_MAX)) {
      throw MusterException.invalidParameter(
          parameter, "must be 1 to " + RequestLimits.SEARCH_CHARS_MAX + " characters");
    }
    return text;
  }

  static StreamOptions streamOptions(PollParams poll, StreamParams stream, boolean withContent) {
    return new StreamOptions(
        new ReadParams(poll.consistency()).options(),
        stream.resumeRevision(),
        withContent,
        poll.normalizedQuery(),
        Json::encode);
  }

  static @Nullable String contentType() {
    return Headers.single(context(), "Content-Type");
  }
}
