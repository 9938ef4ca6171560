package dev.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

class ChangedChildrenTest {
  @Test
  void findsExactlyTheWrittenNames() {
    var random = new Random(1);
    PSortedMap<String, Node> before = TreePMap.empty();
    for (int round = 0; round < 1_000; round++) {
      PSortedMap<String, Node> after = before;
      Set<String> written = new HashSet<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        String name = "n" + random.nextInt(40);
        if (written.add(name)) {
          after =
              after.containsKey(name) && random.nextBoolean()
                  ? after.minus(name)
                  : after.plus(name, newNode());
        }
      }
      assertEquals(written, ChangedChildren.between(before, after));
      before = after;
    }
  }

  private static Node newNode() {
    return Node.assemble(Bytes.EMPTY, TreePMap.empty(), Stat.ROOT, TreePMap.empty());
  }
}
