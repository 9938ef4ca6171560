package dev.muster.access.token;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.access.identity.Identity;
import dev.muster.store.core.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * An API token without its secret.
 *
 * @param createdBy empty if the creator was not authenticated
 * @param expiresMillis null if the token does not expire
 * @param lastUsedMillis accurate to {@link AccessLimits#LAST_USED_PRECISION_MILLIS}; null if never
 *     used
 */
public record Token(
    String name,
    List<String> roles,
    long createdMillis,
    String createdBy,
    @Nullable Long expiresMillis,
    @Nullable Long lastUsedMillis) {

  public static Token of(String name, Node node) {
    PSortedMap<String, String> attributes = node.attributes();
    return new Token(
        name,
        AccessNodes.roles(node),
        node.stat().createdMillis(),
        attributes.getOrDefault(AccessNodes.CREATED_BY, ""),
        parseMillis(attributes.get(AccessNodes.EXPIRES)),
        parseMillis(attributes.get(AccessNodes.LAST_USED)));
  }

  private static @Nullable Long parseMillis(@Nullable String text) {
    return text == null ? null : Long.valueOf(text);
  }

  public boolean isExpired(long nowMillis) {
    return expiresMillis != null && expiresMillis <= nowMillis;
  }

  public Identity identity() {
    return new Identity(Identity.Kind.TOKEN, name, roles);
  }
}
