package dev.muster.protocol.rest.session;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Versioned;
import dev.muster.service.session.KeepAlive;
import io.smallrye.mutiny.Uni;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters of a stream that keeps a session alive. */
public record KeepAliveParams(
    @Parameter(
            description =
                "On disconnect, `expire` (default) starts the TTL and `end` ends the session")
        @RestQuery
        @Schema(enumeration = {"expire", "end"})
        @Nullable String onClose) {
  public static final String EVENTS =
      "`kept` (`session`, `ttlSeconds`): the stream has started; `moved` (`session`): this node"
          + " is stopping, so reconnect; `ended` (`session`): the session has ended; `problem`: an"
          + " error body. An idle stream sends keep-alive comments.";

  /** Responds with the stream, or fails without renewing if the client does not accept one. */
  public Uni<HttpResult> stream(Supplier<Uni<Versioned<KeepAlive>>> open) {
    if (!Headers.wantsEvents(context())) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER, "This endpoint is a stream. Send 'Accept: text/event-stream'.");
    }
    return open.get().map(opened -> HttpResult.from(opened, this::events));
  }

  private HttpResult events(HttpResult head, KeepAlive session) {
    return head.withEvents(
        routing -> new KeepAliveStream(routing, session, "end".equals(onClose)).begin());
  }
}
