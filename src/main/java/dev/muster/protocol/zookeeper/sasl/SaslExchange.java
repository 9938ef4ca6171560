package dev.muster.protocol.zookeeper.sasl;

import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** One connection's SASL handshake. Calls may come from any thread, but must not overlap. */
public final class SaslExchange {
  /** Enough for an Active Directory ticket, which lists the user's groups. */
  private static final int TOKEN_BYTES_MAX = 64 << 10;

  private final Mechanism mechanism;
  private final PrincipalMapper mapper;
  private @Nullable SaslServer server;

  SaslExchange(Mechanism mechanism, PrincipalMapper mapper) {
    this.mechanism = mechanism;
    this.mapper = mapper;
  }

  /** Verifies the client's next token and returns the challenge, if there is one. May block. */
  public byte @Nullable [] evaluate(byte[] token) throws SaslException {
    if (token.length > TOKEN_BYTES_MAX) {
      throw new SaslException("The token exceeds " + TOKEN_BYTES_MAX + " bytes.");
    }
    if (server == null) {
      server = mechanism.newServer(this::authorize);
    }
    return server.evaluateResponse(token);
  }

  /** Returns the client's SASL id, or null until the handshake is complete. */
  public @Nullable String id() {
    return server != null && server.isComplete() ? server.getAuthorizationID() : null;
  }

  /** Ignores the requested authorization id, which the client can choose freely. */
  private void authorize(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof AuthorizeCallback request) {
        request.setAuthorized(true);
        request.setAuthorizedID(mapper.map(request.getAuthenticationID()));
      }
    }
  }
}
