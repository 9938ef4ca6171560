package dev.muster.protocol.zookeeper.sasl;

import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/** A SASL mechanism with the server's credentials. The protocol has no way to negotiate one. */
interface Mechanism {
  /** Creates the server side of one exchange. May read files. */
  SaslServer newServer(CallbackHandler authorizer) throws SaslException;
}
