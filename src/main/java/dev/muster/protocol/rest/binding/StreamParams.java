package dev.muster.protocol.rest.binding;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.Query;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters of a read that can also stream server-sent events. */
@Accepts(ApiHeader.LAST_EVENT_ID)
public record StreamParams(
    @Parameter(description = "Starts the stream after this revision") @RestQuery
        @Nullable Long from) {
  /**
   * Returns whether the client requested a stream. Rejects parameters for the other response type.
   *
   * @param supported the endpoint's own parameters that apply to streams
   */
  public boolean isRequested(String... supported) {
    boolean requested = CurrentRequest.entry() == null && Headers.wantsEvents(context());
    if (requested) {
      Set<String> known = new HashSet<>(Set.of(Query.CONSISTENCY, Query.FROM));
      Collections.addAll(known, supported);
      Query.of(context(), known);
    } else if (from != null) {
      throw new MusterException(
              ErrorCode.UNKNOWN_PARAMETER,
              "The parameter 'from' requires `Accept: text/event-stream`.")
          .with("parameter", Query.FROM);
    }
    return requested;
  }

  /** Returns the revision to resume after, or -1 to start now. */
  public long resumeRevision() {
    long lastEventId = Headers.revision(context(), Headers.LAST_EVENT_ID);
    return lastEventId >= 0 || from == null ? lastEventId : from;
  }
}
