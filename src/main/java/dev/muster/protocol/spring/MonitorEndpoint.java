package dev.muster.protocol.spring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.format.PercentEncoding;
import dev.muster.gitsource.PushSignature;
import dev.muster.gitsource.service.SourceService;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Config Server's {@code /monitor}, which Git hosts and scripts call after a push. It syncs the Git
 * source, and responds with the applications that the changed files may belong to.
 *
 * <p>The response is 200 even if the sync fails. The original never reads the repository here, so
 * it accepts the notification of a broken commit too.
 */
@Singleton
class MonitorEndpoint {
  static final String PATH = "monitor";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int NAME_CHARS_MAX = 255;

  private final SourceService sources;

  MonitorEndpoint(SourceService sources) {
    this.sources = sources;
  }

  static boolean matches(String path) {
    return path.contains("/monitor") && path.matches("(/ns/[^/]+)?/spring/+monitor/?");
  }

  /** Returns whether a request is a notification that relies on its signature, not on a token. */
  static boolean isSigned(Exchange exchange) {
    return matches(exchange.context().request().path())
        && PushSignature.of(exchange::header).isPresent();
  }

  /** An event that is too large to keep is only verified, and may concern every application. */
  Uni<HttpResult> handle(Exchange exchange) {
    String length = exchange.header("Content-Length");
    if (!length.isEmpty() && Long.parseLong(length) > RequestLimits.BODY_BYTES_MAX) {
      return sync(
              exchange,
              parts -> Bodies.stream(exchange.context(), RequestLimits.PUSH_EVENT_BYTES_MAX, parts))
          .replaceWith(() -> HttpResult.of(200).withJson(Set.of("*")));
    }
    return exchange
        .body(RequestLimits.BODY_BYTES_MAX)
        .call(body ->
            sync(exchange, parts -> Uni.createFrom().item(body).invoke(parts).replaceWithVoid()))
        .flatMap(body -> Workers.offload(() -> applications(paths(exchange, body))))
        .map(names -> HttpResult.of(200).withJson(names));
  }

  private Uni<?> sync(Exchange exchange, SourceService.PushBody body) {
    return sources.monitor(
        exchange.call(), exchange.namespace(), PushSignature.of(exchange::header), body);
  }

  /** Returns the files that a form, a JSON {@code path} or a push event's commits name. */
  private static List<String> paths(Exchange exchange, byte[] body) {
    List<String> paths = new ArrayList<>(exchange.parameters("path"));
    try {
      JsonNode event = JSON.readTree(body);
      JsonNode path = event.path("path");
      (path.isTextual() ? List.of(path) : path).forEach(file -> paths.add(file.asText()));
      for (JsonNode commit : event.path("commits")) {
        for (String change : List.of("added", "removed", "modified")) {
          commit.path(change).forEach(file -> paths.add(file.asText()));
        }
      }
    } catch (IOException notJson) {
      for (String field : new String(body, StandardCharsets.ISO_8859_1).split("&", -1)) {
        if (field.startsWith("path=")) {
          paths.add(PercentEncoding.decode(field.substring("path=".length()), "path"));
        }
      }
    }
    return paths;
  }

  /** Any hyphen in a file's name may start the profile. {@code *} means every application. */
  static Set<String> applications(List<String> paths) {
    Set<String> names = new LinkedHashSet<>();
    for (String path : paths) {
      String file = path.substring(path.lastIndexOf('/') + 1);
      int end = file.contains(".") ? file.lastIndexOf('.') : file.length();
      for (; end > 0 && end <= NAME_CHARS_MAX; end = file.lastIndexOf('-', end - 1)) {
        String name = file.substring(0, end);
        if (name.equals("application")) {
          names.add("*");
        } else if (!name.startsWith("application")) {
          names.add(name);
        }
      }
    }
    return names;
  }
}
