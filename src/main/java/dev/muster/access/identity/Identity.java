package dev.muster.access.identity;

import dev.muster.certificate.Validity;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated caller.
 *
 * @param name identifies the caller in audit events and release histories
 * @param roles role names; a role that does not exist grants nothing
 * @param unassigned the principals from the identity provider, set only if none has a role
 * @param hasUnknownGroups whether the identity provider has left the groups out of its token
 * @param certificate the validity of the client certificate, if that has identified an HTTP caller
 */
public record Identity(
    Kind kind,
    String name,
    List<String> roles,
    List<Principal> unassigned,
    boolean hasUnknownGroups,
    @Nullable Validity certificate) {
  public static final String ADMIN_ROLE = "admin";

  /** The identity of every caller on a node that does not require authentication. */
  public static final Identity ANYONE = new Identity(Kind.ANYONE, "", List.of(ADMIN_ROLE));

  /** How the caller was authenticated. */
  public enum Kind {
    /** Authentication is off. */
    ANYONE,
    /** An API token. */
    TOKEN,
    /** A username and password. */
    USER,
    /** A TLS client certificate. */
    CERTIFICATE,
    /** An OpenID Connect provider. */
    SINGLE_SIGN_ON,
    /** A SASL handshake on the ZooKeeper port. */
    SASL,
    /** A Kubernetes service account token. */
    SERVICE_ACCOUNT;

    /** Returns whether the caller signed in interactively. The other kinds are usually programs. */
    public boolean isPerson() {
      return this == USER || this == SINGLE_SIGN_ON;
    }

    /** Returns the name that the API and the audit log use. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public Identity {
    roles = List.copyOf(roles);
    unassigned = List.copyOf(unassigned);
  }

  public Identity(Kind kind, String name, List<String> roles) {
    this(kind, name, roles, List.of(), false, null);
  }

  public Identity withCertificate(X509Certificate own) {
    return new Identity(kind, name, roles, unassigned, hasUnknownGroups, Validity.of(own));
  }

  public Identity withUnknownGroups() {
    return new Identity(kind, name, roles, unassigned, true, certificate);
  }
}
