package dev.muster.config.change;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.WriteResult;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import org.junit.jupiter.api.Test;

class RepeatedKeysTest {
  private static final Precondition ANY = new Precondition.None();

  @Test
  void acceptsRepeatedKeys() {
    try (var store = new LocalStore()) {
      new Namespaces(store).put("shop", "", ANY).join();
      assertInstanceOf(WriteResult.Written.class, publish(store));
    }
  }

  private static WriteResult publish(LocalStore store) {
    return new DirectChanges(store)
        .put(
            "shop",
            "a.properties",
            "text/plain",
            Bytes.utf8("a=1\na=2"),
            Publication.ANONYMOUS,
            ANY)
        .join();
  }
}
