package dev.muster.access;

import java.util.List;
import java.util.Locale;

/**
 * Whoever asks.
 *
 * @param kind how it is known
 * @param name what others know it by; goes with what it does
 * @param roles names of {@link Role}s; of one that does not exist it has nothing
 * @param unassigned the names from the identity provider, if none of them has a role
 */
public record Identity(Kind kind, String name, List<String> roles, List<Holder> unassigned) {
  public static final String ADMIN_ROLE = "admin";

  /** Whoever reaches a node that answers without tokens. */
  public static final Identity ANYONE = new Identity(Kind.ANYONE, "", List.of(ADMIN_ROLE));

  /** How an identity is known. */
  public enum Kind {
    /** It is not: the node does not ask. */
    ANYONE,
    /** By a {@link Token}. */
    TOKEN,
    /** By a password, as a {@link User}. */
    USER,
    /** By the certificate of its connection. */
    CERTIFICATE,
    /** By a provider that vouches for it. */
    SINGLE_SIGN_ON,
    /** By a SASL handshake on the ZooKeeper port. */
    SASL;

    /** Whether somebody has signed in: others are programs, mostly. */
    public boolean isPerson() {
      return this == USER || this == SINGLE_SIGN_ON;
    }

    /** As the API and the audit trail write it. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public Identity {
    roles = List.copyOf(roles);
    unassigned = List.copyOf(unassigned);
  }

  public Identity(Kind kind, String name, List<String> roles) {
    this(kind, name, roles, List.of());
  }
}
