package dev.muster.compat.zookeeper.model;

import dev.muster.store.core.Acl;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.apache.commons.codec.digest.DigestUtils;

/** Validates ACLs and derives the identities in them. */
public final class Acls {
  static final String DIGEST = "digest";
  static final String IP = "ip";

  static final String X509 = "x509";
  static final String SASL = "sasl";

  /** Identifies a client by the name of its token. */
  static final String MUSTER = "muster";

  private static final String WORLD = "world";
  private static final String AUTH = "auth";
  private static final Acl.Principal ANYONE = new Acl.Principal(WORLD, "anyone");

  /** A user name, or a Kerberos principal with at most two components. */
  private static final Pattern SASL_ID = Pattern.compile("[^@]*|[^/@]*+(?:/[^/@]*)?@[^/@]*");

  private Acls() {}

  /** Expands {@code auth} to the caller's identities, or fails with {@code INVALID_ACL}. */
  public static Acl validate(List<Acl.Rule> requested, List<Acl.Principal> callerIds) {
    List<Acl.Rule> rules = new ArrayList<>();
    for (Acl.Rule each : requested) {
      if (rules.size() > ZnodeLimits.ACL_RULES_MAX) {
        throw new ZnodeException(KeeperCode.INVALID_ACL);
      }
      Acl.Principal principal = each.principal();
      if (principal.scheme().equals(AUTH)) {
        List<Acl.Principal> authenticated =
            callerIds.stream().filter(callerId -> !callerId.scheme().equals(IP)).toList();
        if (authenticated.isEmpty()) {
          throw new ZnodeException(KeeperCode.INVALID_ACL);
        }
        authenticated.forEach(callerId -> rules.add(new Acl.Rule(each.permissions(), callerId)));
      } else if (isValid(principal)) {
        rules.add(each);
      } else {
        throw new ZnodeException(KeeperCode.INVALID_ACL);
      }
    }
    if (rules.isEmpty()) {
      throw new ZnodeException(KeeperCode.INVALID_ACL);
    }
    return new Acl(rules.stream().distinct().toList());
  }

  static boolean isValid(Acl.Principal principal) {
    if (principal.id().indexOf('\n') >= 0) {
      return false;
    }
    return switch (principal.scheme()) {
      case WORLD -> principal.equals(ANYONE);
      case DIGEST -> principal.id().split(":").length == 2;
      case IP -> Acl.isRange(principal.id());
      case MUSTER -> !principal.id().isEmpty();
      case SASL -> SASL_ID.matcher(principal.id()).matches();
      case X509 -> isSubject(principal.id());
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

  public static Acl.Rule maskDigest(Acl.Rule rule) {
    return rule.principal().scheme().equals(DIGEST)
        ? new Acl.Rule(
            rule.permissions(),
            new Acl.Principal(DIGEST, rule.principal().id().replaceAll(":.*", ":x")))
        : rule;
  }

  /** Returns the identity for {@code name:password}. */
  static Acl.Principal digest(byte[] nameAndPassword) {
    String text = new String(nameAndPassword, StandardCharsets.UTF_8);
    String hash = Base64.getEncoder().encodeToString(DigestUtils.sha1(text));
    return new Acl.Principal(DIGEST, text.split(":", 2)[0] + ":" + hash);
  }
}
