package dev.muster.access.role;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.StandbyNodes;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Protects the roles that a standby copies from its primary, whose next sync undoes any edit. */
final class FollowedRoles {
  private static final ObjectMapper JSON = new ObjectMapper();

  private FollowedRoles() {}

  /** Fails with {@link ErrorCode#PROTECTED_PATH} if a namespace follows the role. */
  static void requireNotFollowed(State state, String role) {
    for (var standby : state.tree().children(StandbyNodes.ALL).entrySet()) {
      Node marks = standby.getValue().child(StandbyNodes.ACCESS);
      if (marks != null && lists(marks, role)) {
        throw new MusterException(
            ErrorCode.PROTECTED_PATH,
            "Role '%s' is followed from the primary of namespace '%s'. Change it there, or cut over first."
                .formatted(role, standby.getKey()));
      }
    }
  }

  private static boolean lists(Node marks, String role) {
    try {
      return JSON.readTree(marks.data().array()).path("roles").has(role);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
