package dev.muster.protocol.zookeeper.sasl;

import java.io.File;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/**
 * GSSAPI with a keytab. Accepting a ticket requires only the service's key, so the server never
 * contacts the KDC and has no ticket to renew. The JDK rereads a changed keytab.
 */
final class KerberosMechanism implements Mechanism {
  private final Subject subject;
  private final String service;

  /** Takes the options of a {@code Krb5LoginModule}, and checks that the keytab has the key. */
  KerberosMechanism(Map<String, ?> options) {
    if (!(options.get("principal") instanceof String name)
        || !(options.get("keyTab") instanceof String location)) {
      throw new IllegalArgumentException("Krb5LoginModule needs the options principal and keyTab.");
    }
    var file = new File(location.replaceFirst("(?i)^file:", ""));
    if (!file.canRead()) {
      throw new IllegalArgumentException("Cannot read the keytab " + file + ".");
    }
    var principal = new KerberosPrincipal(name);
    KeyTab keytab = KeyTab.getInstance(principal, file);
    if (keytab.getKeys(principal).length == 0) {
      throw new IllegalArgumentException(
          "The keytab " + file + " has no usable key for " + principal + ".");
    }
    subject = new Subject(true, Set.of(principal), Set.of(), Set.of(keytab));
    service = name.split("[/@]", 2)[0];
  }

  /** Returns the default realm in {@code krb5.conf}, or an empty string. */
  static String defaultRealm() {
    try {
      return new KerberosPrincipal("any").getRealm();
    } catch (IllegalArgumentException notConfigured) {
      return "";
    }
  }

  @Override
  public SaslServer newServer(CallbackHandler authorizer) throws SaslException {
    // The keytab is bound to the principal. Naming the host as well would only add a DNS lookup.
    Callable<SaslServer> create =
        () -> Sasl.createSaslServer("GSSAPI", service, null, null, authorizer);
    try {
      return Subject.callAs(subject, create);
    } catch (CompletionException failed) {
      throw new SaslException("Cannot load the service's Kerberos key.", failed);
    }
  }
}
