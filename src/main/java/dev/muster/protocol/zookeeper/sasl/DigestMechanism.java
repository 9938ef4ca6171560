package dev.muster.protocol.zookeeper.sasl;

import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/** Authenticates a fixed set of users with DIGEST-MD5. */
final class DigestMechanism implements Mechanism {
  /** Every ZooKeeper client sends this instead of a hostname. */
  private static final String SERVER_NAME = "zk-sasl-md5";

  private final Map<String, String> passwords;

  DigestMechanism(Map<String, String> passwords) {
    this.passwords = Map.copyOf(passwords);
  }

  @Override
  public SaslServer newServer(CallbackHandler authorizer) throws SaslException {
    return Sasl.createSaslServer(
        "DIGEST-MD5",
        "zookeeper",
        SERVER_NAME,
        null,
        callbacks -> {
          supplyPassword(callbacks);
          authorizer.handle(callbacks);
        });
  }

  private void supplyPassword(Callback[] callbacks) {
    String password = null;
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback user) {
        password = passwords.get(user.getDefaultName());
      } else if (callback instanceof PasswordCallback request && password != null) {
        request.setPassword(password.toCharArray());
      }
    }
  }
}
