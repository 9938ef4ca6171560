package dev.muster.protocol.rest.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.audit.AllJournals;
import dev.muster.audit.Filter;
import dev.muster.audit.Found;
import dev.muster.audit.Place;
import dev.muster.audit.Wish;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.Json;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends what journals hold, some lines at a time: the next ones are asked for when the client has
 * taken the last ones.
 */
final class AuditExport {
  private final RoutingContext context;
  private final HttpServerResponse response;
  private final Context loop;
  private final AllJournals journals;
  private final Filter filter;
  private final Deque<String> nodes;

  AuditExport(
      RoutingContext context, AllJournals journals, Filter filter, Collection<String> nodes) {
    this.context = context;
    this.response = context.response();
    this.loop = context.vertx().getOrCreateContext();
    this.journals = journals;
    this.filter = filter;
    this.nodes = new ArrayDeque<>(nodes);
  }

  void begin() {
    response.setChunked(true);
    next(null);
  }

  /**
   * Goes on with the first node that is left.
   *
   * @param beyond what was sent of it; null if nothing was
   */
  private void next(@Nullable Place beyond) {
    if (response.closed()) {
      return;
    }
    try {
      Authenticator.admitAgain(context);
    } catch (ServiceException refused) {
      response.reset(); // an end in order would tell that this was all
      return;
    }
    String node = nodes.peek();
    if (node == null) {
      response.end();
      return;
    }
    Wish wish = new Wish(filter, false, beyond, RequestLimits.PAGE_ITEMS_MAX);
    Future.fromCompletionStage(journals.of(node, wish), loop)
        .onSuccess(this::send)
        .onFailure(
            silent -> {
              nodes.remove();
              write(new String(Json.encode(Map.of("node", node, "silent", true)), UTF_8) + "\n")
                  .onSuccess(written -> next(null));
            });
  }

  private void send(Found found) {
    Place reached = found.reached();
    if (reached == null) {
      nodes.remove();
    }
    String lines = String.join("\n", found.lines());
    write(lines.isEmpty() ? "" : lines + "\n").onSuccess(written -> next(reached));
  }

  /** Fails when the client has gone: then this ends. */
  private Future<Void> write(String text) {
    return text.isEmpty() ? Future.succeededFuture() : response.write(text);
  }
}
