package dev.muster.access;

import dev.muster.store.core.Node;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * What is known of a token; not what proves that one has it.
 *
 * @param roles names of roles
 * @param createdBy who created it; empty if that was not known
 * @param expiresMillis when it ends; null if it does not
 * @param lastUsedMillis to within {@link AccessLimits#LAST_USED_MILLIS}; null if it was not used
 */
public record Token(
    String name,
    List<String> roles,
    long createdMillis,
    String createdBy,
    @Nullable Long expiresMillis,
    @Nullable Long lastUsedMillis) {
  static final String ROLES = "roles";
  static final String CREATED_BY = "created-by";
  static final String EXPIRES = "expires";

  static Token of(String name, Node node) {
    PSortedMap<String, String> attributes = node.attributes();
    return new Token(
        name,
        roles(node),
        node.stat().createdMillis(),
        attributes.getOrDefault(CREATED_BY, ""),
        millis(attributes.get(EXPIRES)),
        millis(attributes.get(Uses.LAST_USED)));
  }

  /** The roles that a node gives to whoever it is about. */
  static List<String> roles(Node node) {
    String roles = node.attributes().getOrDefault(ROLES, "");
    return roles.isEmpty() ? List.of() : Arrays.asList(roles.split(",", -1));
  }

  private static @Nullable Long millis(@Nullable String text) {
    return text == null ? null : Long.valueOf(text);
  }

  public boolean isExpired(long nowMillis) {
    return expiresMillis != null && expiresMillis <= nowMillis;
  }

  /** Whoever has it. */
  public Identity identity() {
    return new Identity(Identity.Kind.TOKEN, name, roles);
  }
}
