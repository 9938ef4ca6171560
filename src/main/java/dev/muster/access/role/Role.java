package dev.muster.access.role;

import dev.muster.access.AccessLimits;
import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.PlainText;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A named set of grants.
 *
 * @param principals the principals that the role is bound to. Tokens and users list their roles
 *     instead
 */
public record Role(
    String name, String description, List<Grant> grants, List<Principal> principals) {
  public static final String NAME_RULE =
      "1 to 64 ASCII letters, digits, '.', '_' or '-', starting with a letter or digit";

  public static final Role ADMIN =
      new Role(
          Identity.ADMIN_ROLE,
          "Full access",
          List.of(new Grant(EnumSet.allOf(Verb.class), Address.ALL)));

  /** Reads everything except access control and the records of forced operations. */
  public static final Role READER =
      new Role(
          "reader", "Read-only access", List.of(new Grant(EnumSet.of(Verb.READ), Address.ALL)));

  /** The roles that always exist and cannot be changed. */
  public static final List<Role> BUILT_IN = List.of(ADMIN, READER);

  private static final String DESCRIPTION = "description";
  private static final String HOLDERS = "holders";
  private static final String SASL_HOLDERS = "sasl-holders";
  private static final String SERVICE_ACCOUNT_HOLDERS = "service-account-holders";

  private static final int NAME_CHARS_MAX = 64;

  public Role {
    grants = grants.stream().distinct().toList();
    principals = principals.stream().distinct().toList();
    AccessLimits.checkDescription(description);
    Limits.requireAtMost(
        "access.grants", grants.size(), AccessLimits.GRANTS_PER_ROLE_MAX, "grants");
    Limits.requireAtMost(
        "access.holders", principals.size(), AccessLimits.PRINCIPALS_PER_ROLE_MAX, "holders");
  }

  public Role(String name, String description, List<Grant> grants) {
    this(name, description, grants, List.of());
  }

  /** Returns whether a role, token or user name satisfies {@link #NAME_RULE}. */
  public static boolean isValidName(String name) {
    return PlainText.isName(name, "._-", NAME_CHARS_MAX);
  }

  static Role of(String name, Node node) {
    List<Grant> grants = node.data().utf8().lines().map(Grant::parseLine).toList();
    return new Role(
        name, node.attributes().getOrDefault(DESCRIPTION, ""), grants, principals(node));
  }

  static List<Principal> principals(Node node) {
    return Stream.of(HOLDERS, SASL_HOLDERS, SERVICE_ACCOUNT_HOLDERS)
        .flatMap(key -> node.attributes().getOrDefault(key, "").lines())
        .map(Principal::parse)
        .toList();
  }

  /** Returns the node attributes that store the description and the principals. */
  PSortedMap<String, String> attributes() {
    PSortedMap<String, String> attributes = TreePMap.empty();
    if (!description.isEmpty()) {
      attributes = attributes.plus(DESCRIPTION, description);
    }
    return attributes.plusAll(
        principals.stream()
            .collect(
                Collectors.groupingBy(
                    Role::attributeOf,
                    Collectors.mapping(Principal::toString, Collectors.joining("\n")))));
  }

  private static String attributeOf(Principal principal) {
    return switch (principal.kind()) {
      case SASL -> SASL_HOLDERS;
      case SERVICEACCOUNT -> SERVICE_ACCOUNT_HOLDERS;
      default -> HOLDERS;
    };
  }

  /** Returns the node data, which has one line per grant. */
  Bytes encodeGrants() {
    return Bytes.utf8(grants.stream().map(Grant::toLine).collect(Collectors.joining("\n")));
  }
}
