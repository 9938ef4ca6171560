package dev.muster.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.Preview;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccessNodesTest {
  private static final Path PATH = Path.of("/holder");

  private State state = Preview.withoutDataBudget(State.EMPTY);

  @Test
  void aRightThatWasGrantedAndRevokedInBetweenIsAChange() {
    Node before = put("read", Map.of());
    put("read,reveal", Map.of());

    assertFalse(AccessNodes.grantSameAccess(before, put("read", Map.of())));
  }

  @Test
  void aUseIsNoChange() {
    Node before = put("read", Map.of());

    assertTrue(
        AccessNodes.grantSameAccess(before, put("read", Map.of(AccessNodes.LAST_USED, "1"))));
  }

  private Node put(String data, Map<String, String> attributes) {
    var put = new Change.Put(PATH, Bytes.utf8(data), Change.attributes(attributes));
    state = Preview.apply(state, List.of(put)).state();
    return state.tree().find(PATH);
  }
}
