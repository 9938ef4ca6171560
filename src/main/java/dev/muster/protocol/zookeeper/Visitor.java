package dev.muster.protocol.zookeeper;

import dev.muster.access.AccessException;
import dev.muster.access.Address;
import dev.muster.access.ClientCertificate;
import dev.muster.access.Holder;
import dev.muster.access.Identity;
import dev.muster.access.Rights;
import dev.muster.access.TreeAddresses;
import dev.muster.access.Verb;
import dev.muster.audit.Attempt;
import dev.muster.audit.Outcome;
import dev.muster.core.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who a client is to the access layer, and what its roles let it do: of each node what the tree's
 * REST API would. Looked up again only when anything about access has changed, and never where
 * nobody is asked. From any thread.
 */
final class Visitor {
  private final Visitors visitors;
  private final String address;
  private final @Nullable X509Certificate certificate;
  private final List<Holder> names;
  private final @Nullable String token;
  private volatile Visitors.Standing standing;

  private Visitor(
      Visitors visitors,
      String address,
      @Nullable X509Certificate certificate,
      @Nullable String token) {
    this.visitors = visitors;
    this.address = address;
    this.certificate = certificate;
    this.names = names(certificate);
    this.token = token;
    this.standing = visitors.look(token, names);
  }

  private static List<Holder> names(@Nullable X509Certificate certificate) {
    try {
      return certificate == null ? List.of() : ClientCertificate.names(certificate);
    } catch (AccessException unreadable) {
      return List.of(); // nobody's, then
    }
  }

  /**
   * Somebody who has only connected.
   *
   * @param certificate of the connection, if it has one
   */
  static Visitor at(String address, @Nullable X509Certificate certificate, Visitors visitors) {
    return new Visitor(visitors, address, certificate, null);
  }

  /** The same client, which has shown a token now. */
  Visitor showing(String newToken) {
    return new Visitor(visitors, address, certificate, newToken);
  }

  private Visitors.Standing standing() {
    Visitors.Standing last = standing;
    if (last.who() != Identity.ANYONE && last.access() != visitors.access()) {
      last = visitors.look(token, names);
      standing = last;
    }
    return last;
  }

  /** Absent if what the client has shown is nobody's any more. */
  @Nullable Identity identity() {
    return standing().who();
  }

  /** Whether what the client has shown is nobody's any more. */
  boolean isOver() {
    boolean hasExpired =
        certificate != null && certificate.getNotAfter().toInstant().isBefore(Instant.now());
    return hasExpired || visitors.isOver(standing());
  }

  // ---- what it may do

  /**
   * Sees to it that the client may do something with a node.
   *
   * @param action what the audit trail calls it
   * @throws RequestException {@link KeeperCode#NO_AUTH}
   */
  void demand(Verb verb, Path path, String action) {
    if (!may(verb, path)) {
      throw refused(verb, path, action);
    }
  }

  boolean may(Verb verb, Path path) {
    Rights rights = standing().rights();
    return rights == Rights.ALL
        || rights.give(verb, grantAddress(path))
        || (verb == Verb.READ && isOfEverybody(path));
  }

  /**
   * Sees to it that the client may know that a node is there: it can read it, or something below.
   *
   * @throws RequestException {@link KeeperCode#NO_AUTH}
   */
  void demandSight(Path path) {
    if (!sees(path)) {
      throw refused(Verb.READ, path, "read");
    }
  }

  boolean sees(Path path) {
    Rights rights = standing().rights();
    return rights == Rights.ALL
        || rights.leadTo(Verb.READ, grantAddress(path))
        || isOfEverybody(path);
  }

  /**
   * Returns the address that grants use for a tree path. A client's /history is plain tree data.
   */
  private static Address grantAddress(Path path) {
    Path known = ClientPaths.toClient(path);
    return known.isAtOrUnder(ClientPaths.HISTORY)
        ? new Address(Stream.concat(Stream.of("tree"), known.segments().stream()).toList())
        : TreeAddresses.of(known.segments());
  }

  /** What all clients expect to find holds nothing of anybody's; quotas name what there is. */
  private static boolean isOfEverybody(Path path) {
    return path.isAtOrUnder(Names.OWN)
        && (path.depth() <= Names.QUOTA.depth() || !path.isAtOrUnder(Names.QUOTA));
  }

  private RequestException refused(Verb verb, Path path, String action) {
    if (verb != Verb.READ || !named().name().isEmpty()) { // strangers look around
      Address where = grantAddress(path);
      visitors.tell(
          attempt(
              action,
              "tree" + path,
              "not-allowed",
              "no role gives " + verb.text() + " on " + where));
    }
    return new RequestException(KeeperCode.NO_AUTH);
  }

  /** What the client has shown proves nothing. */
  RequestException unknown() {
    visitors.tell(
        attempt("sign-in", "access/me", "invalid-token", "the token is none of this cluster's"));
    return new RequestException(KeeperCode.AUTH_FAILED);
  }

  /** For others to read; a stranger has no name. */
  private Identity named() {
    Identity who = identity();
    return who == null ? Identity.ANYONE : who;
  }

  private Attempt attempt(String action, String subject, String code, String why) {
    Identity who = named();
    return new Attempt(
        who.name(),
        who.name().isEmpty() ? "" : who.kind().text(),
        "",
        address,
        action,
        subject,
        "",
        Outcome.REFUSED,
        code,
        0,
        Map.of("why", why));
  }
}
