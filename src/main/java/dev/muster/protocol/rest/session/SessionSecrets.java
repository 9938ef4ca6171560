package dev.muster.protocol.rest.session;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Headers;
import dev.muster.store.session.SessionId;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;

/** Reads session ids and secrets from requests. */
public final class SessionSecrets {
  public static final String HEADER = "Muster-Session-Secret";

  private SessionSecrets() {}

  /** Returns the request's session secret, or fails if the header is missing. */
  public static String of(RoutingContext context) {
    String secret = Headers.single(context, HEADER);
    if (secret == null) {
      throw new MusterException(
              ErrorCode.INVALID_SECRET,
              "The "
                  + HEADER
                  + " header is missing. Send the secret returned when the session was opened.")
          .with("header", HEADER);
    }
    return secret;
  }

  /** Parses a session id. A malformed id is reported as an unknown session. */
  public static long id(@Nullable String text) {
    return SessionId.parse(text == null ? "" : text)
        .orElseThrow(() ->
            new MusterException(
                ErrorCode.UNKNOWN_SESSION,
                "A session id must be 1 to 16 lowercase hexadecimal digits, as returned"
                    + " when the session was opened."));
  }
}
