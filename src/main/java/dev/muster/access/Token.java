package dev.muster.access;

import dev.muster.store.core.Node;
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

  static final String EXPIRES = "expires";

  public static Token of(String name, Node node) {
    PSortedMap<String, String> attributes = node.attributes();
    return new Token(
        name,
        AccessNodes.roles(node),
        node.stat().createdMillis(),
        attributes.getOrDefault(AccessNodes.CREATED_BY, ""),
        millis(attributes.get(EXPIRES)),
        millis(attributes.get(AccessNodes.LAST_USED)));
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
