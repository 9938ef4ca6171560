package dev.muster.protocol.rest;

import dev.muster.audit.Act;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.HttpCalls;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;

/** What a request does, as all nodes remember it. */
public final class Acts {
  private Acts() {}

  /**
   * Makes an act.
   *
   * @param subject a path of the API below {@code /api/v1/}
   * @param author whom the sender says to do it for
   */
  public static Act of(
      RoutingContext context,
      String action,
      String subject,
      String author,
      String message,
      Map<String, String> facts) {
    Act act =
        new Act(
            action,
            subject,
            Authenticator.author(context, author),
            message,
            HttpCalls.address(context),
            facts);
    Recorder.tell(context, act);
    return act;
  }
}
// LEGACY
