package dev.muster.protocol.zookeeper;

import dev.muster.core.Acl;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** Access control lists on the wire and in the tree. */
final class Acls {
  static final String DIGEST = "digest";
  static final String IP = "ip";

  /** Of who has connected with a certificate, by its subject. */
  static final String X509 = "x509";

  /** Of who has shown a token of Muster's, by its name. */
  static final String MUSTER = "muster";

  private static final String WORLD = "world";
  private static final String AUTH = "auth";
  private static final Acl.Who ANYONE = new Acl.Who(WORLD, "anyone");

  private Acls() {}

  /**
   * What a client gives a node.
   *
   * @param knownAs what the client is known as, for {@code auth}
   * @throws RequestException {@link KeeperCode#INVALID_ACL}
   */
  static Acl read(@Nullable List<ACL> sent, List<Acl.Who> knownAs) {
    List<Acl.Rule> rules = new ArrayList<>();
    for (ACL each : sent == null ? List.<ACL>of() : sent) {
      if (rules.size() > ZooKeeperLimits.ACL_RULES_MAX) { // one may stand for many: see auth
        throw new RequestException(KeeperCode.INVALID_ACL);
      }
      Id id = each == null ? null : each.getId();
      if (id == null || id.getScheme() == null) {
        throw new RequestException(KeeperCode.INVALID_ACL);
      }
      // kazoo sends an empty string as null.
      Acl.Who who = new Acl.Who(id.getScheme(), Objects.requireNonNullElse(id.getId(), ""));
      if (who.scheme().equals(AUTH)) {
        List<Acl.Who> authenticated =
            knownAs.stream().filter(known -> !known.scheme().equals(IP)).toList();
        if (authenticated.isEmpty()) {
          throw new RequestException(KeeperCode.INVALID_ACL);
        }
        authenticated.forEach(known -> rules.add(new Acl.Rule(each.getPerms(), known)));
      } else if (isValid(who)) {
        rules.add(new Acl.Rule(each.getPerms(), who));
      } else {
        throw new RequestException(KeeperCode.INVALID_ACL);
      }
    }
    if (rules.isEmpty()) {
      throw new RequestException(KeeperCode.INVALID_ACL);
    }
    return new Acl(rules.stream().distinct().toList());
  }

  private static boolean isValid(Acl.Who who) {
    if (who.id().indexOf('\n') >= 0) {
      return false;
    }
    return switch (who.scheme()) {
      case WORLD -> who.equals(ANYONE);
      case DIGEST -> who.id().split(":").length == 2;
      case IP -> Acl.isRange(who.id());
      case MUSTER -> !who.id().isEmpty();
      case X509 -> isSubject(who.id());
      default -> false;
    };
  }

  private static boolean isSubject(String name) {
    try {
      return !new X500Principal(name).getName().isEmpty();
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  static List<ACL> write(Acl acl) {
    List<ACL> written = new ArrayList<>();
    for (Acl.Rule rule : acl.rules()) {
      written.add(new ACL(rule.permissions(), new Id(rule.who().scheme(), rule.who().id())));
    }
    return written;
  }

  /** As {@link #write}, without what is kept of passwords. */
  static List<ACL> writeHidden(Acl acl) {
    List<ACL> written = write(acl);
    for (ACL each : written) {
      Id id = each.getId();
      if (id.getScheme().equals(DIGEST)) {
        each.setId(new Id(DIGEST, id.getId().replaceAll(":.*", ":x")));
      }
    }
    return written;
  }

  /** What a client is known as that says {@code name:password}. */
  static Acl.Who digest(byte[] nameAndPassword) {
    String text = new String(nameAndPassword, StandardCharsets.UTF_8);
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8));
      String name = text.split(":", 2)[0];
      return new Acl.Who(DIGEST, name + ":" + Base64.getEncoder().encodeToString(hash));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("SHA-1 is not available.", impossible);
    }
  }
}
