package dev.muster.protocol.zookeeper;

import dev.muster.access.AccessException;
import dev.muster.access.AccessNodes;
import dev.muster.access.Authority;
import dev.muster.access.Holder;
import dev.muster.access.Holders;
import dev.muster.access.Identity;
import dev.muster.access.Rights;
import dev.muster.access.Token;
import dev.muster.access.Tokens;
import dev.muster.audit.Attempt;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks the access layer about clients, for all connections of a node. From any thread. */
public final class Visitors {
  private final Ledger ledger;
  private final Tokens tokens;
  private final Holders holders;
  private final Authority authority;
  private final boolean trusted;
  private final Consumer<Attempt> trail;

  /**
   * @param trusted whether who shows nothing may do everything
   * @param trail is told of who was refused
   */
  public Visitors(
      Ledger ledger,
      Tokens tokens,
      Holders holders,
      Authority authority,
      boolean trusted,
      Consumer<Attempt> trail) {
    this.ledger = ledger;
    this.tokens = tokens;
    this.holders = holders;
    this.authority = authority;
    this.trusted = trusted;
    this.trail = trail;
  }

  /**
   * How somebody stands with the access layer.
   *
   * @param access what it was read from: while that stays the same, so does this
   * @param who absent if what they have shown is nobody's any more
   * @param token that they have shown, if any
   */
  record Standing(
      @Nullable Node access, @Nullable Identity who, Rights rights, @Nullable Token token) {}

  /** What there is to know about access at this moment. */
  @Nullable Node access() {
    return ledger.local().tree().find(AccessNodes.PATH);
  }

  /**
   * How somebody stands now.
   *
   * @param shown the token that they have shown, if any; it counts instead of the certificate
   * @param names that the certificate of their connection has
   */
  Standing look(@Nullable String shown, List<Holder> names) {
    Node access = access(); // first: what is read below is at least as new
    State state = ledger.local();
    if (shown == null && trusted) {
      return new Standing(access, Identity.ANYONE, Rights.ALL, null);
    }
    try {
      Token token = shown == null ? null : tokens.authenticate(shown);
      Identity known = token == null ? ofCertificate(state, names) : token.identity();
      List<String> roles = new ArrayList<>(known.roles());
      roles.addAll(holders.roles(state, List.of(Holder.ANY_ZOOKEEPER_CLIENT)));
      Identity who = new Identity(known.kind(), known.name(), roles);
      return new Standing(access, who, authority.rights(state, who), token);
    } catch (AccessException invalid) {
      return new Standing(access, null, Rights.NONE, null);
    }
  }

  /** A stranger, if no role names them. */
  private Identity ofCertificate(State state, List<Holder> names) {
    List<String> roles = holders.roles(state, names);
    return roles.isEmpty()
        ? new Identity(Identity.Kind.ANYONE, "", roles)
        : new Identity(Identity.Kind.CERTIFICATE, names.get(0).toString(), roles);
  }

  /** Whether this is a token of somebody's, as this node knows it. */
  boolean know(String token) {
    return look(token, List.of()).who() != null;
  }

  boolean isOver(Standing standing) {
    return standing.who() == null
        || (standing.token() != null && tokens.isExpired(standing.token()));
  }

  void tell(Attempt refused) {
    trail.accept(refused);
  }
}
