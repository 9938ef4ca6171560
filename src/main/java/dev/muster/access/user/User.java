package dev.muster.access.user;

import dev.muster.access.AccessNodes;
import dev.muster.access.identity.Identity;
import dev.muster.store.core.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * A user without the password hash.
 *
 * @param createdBy empty if the creator was not authenticated
 * @param lastSignInMillis null if the user never signed in
 * @param revision the last modification; signing in counts as one
 */
public record User(
    String name,
    List<String> roles,
    boolean disabled,
    long createdMillis,
    String createdBy,
    @Nullable Long lastSignInMillis,
    long revision) {
  public static User of(String name, Node node) {
    PSortedMap<String, String> attributes = node.attributes();
    String lastSignIn = attributes.get(AccessNodes.LAST_SIGN_IN);
    return new User(
        name,
        AccessNodes.roles(node),
        attributes.containsKey(AccessNodes.DISABLED),
        node.stat().createdMillis(),
        attributes.getOrDefault(AccessNodes.CREATED_BY, ""),
        lastSignIn == null ? null : Long.valueOf(lastSignIn),
        node.stat().modifiedRevision());
  }

  public Identity identity() {
    return new Identity(Identity.Kind.USER, name, roles);
  }
}
