package dev.muster.access;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** The layout of the subtree that stores tokens, users and roles. */
public final class AccessNodes {
  public static final Path PATH = Path.of("/muster/access");

  public static final Path TOKENS = PATH.child("tokens");
  public static final Path USERS = PATH.child("users");

  // The names of attributes of token, user and session nodes.
  public static final String ROLES = "roles";
  public static final String CREATED_BY = "created-by";
  public static final String EXPIRES = "expires";
  public static final String DISABLED = "disabled";
  public static final String LAST_USED = "last-used";
  public static final String LAST_SIGN_IN = "last-sign-in";
  public static final String DEVICES = "browsers";

  private AccessNodes() {}

  /** Returns the names of the roles that are assigned to a token's or user's node. */
  public static List<String> roles(Node node) {
    String roles = node.attributes().getOrDefault(ROLES, "");
    if (roles.isEmpty()) {
      return List.of();
    }
    return roles.indexOf(',') < 0 ? List.of(roles) : List.of(roles.split(",", -1));
  }

  /**
   * Returns whether two versions of a subtree grant the same access. Ignores the times of last use
   * and the known devices, which change often and affect no permission.
   */
  public static boolean grantSameAccess(@Nullable Node one, @Nullable Node other) {
    if (one == other) {
      return true;
    }
    if (one == null
        || other == null
        || !one.data().equals(other.data())
        || !accessAttributes(one).equals(accessAttributes(other))
        // A token that was created and deleted in between may have opened a long poll.
        || one.stat().childrenRevision() != other.stat().childrenRevision()
        || wasChangedBack(one, other)
        || !one.children().keySet().equals(other.children().keySet())) {
      return false;
    }
    for (Map.Entry<String, Node> child : one.children().entrySet()) {
      if (!grantSameAccess(child.getValue(), other.child(child.getKey()))) {
        return false;
      }
    }
    return true;
  }

  /** A right that was granted and revoked in between may have opened a long poll. */
  private static boolean wasChangedBack(Node one, Node other) {
    return one.attributes().equals(other.attributes())
        && (one.stat().version() != other.stat().version()
            || one.stat().attributesVersion() != other.stat().attributesVersion());
  }

  private static PSortedMap<String, String> accessAttributes(Node node) {
    return node.attributes().minus(LAST_USED).minus(LAST_SIGN_IN).minus(DEVICES);
  }

  /** Returns the revision of the last change to any access data, or 0 if there is none. */
  public static long revision(State state) {
    Node all = state.tree().find(PATH);
    return all == null ? 0 : all.stat().subtreeRevision();
  }
}
