package dev.muster.config.item;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import org.junit.jupiter.api.Test;

class RepeatedKeysTest {
  private static final Precondition ANY = new Precondition.None();

  @Test
  void areStoredOnlyOnceEveryMemberCanParseThem() {
    try (var store = new LocalStore()) {
      new Namespaces(store).put("shop", "", ANY).join();
      assertInstanceOf(Outcome.Refused.class, publish(store));
      store.submit(new Command.EnableFeature(Feature.EXTENDED_CATALOG)).join();
      assertInstanceOf(Outcome.Written.class, publish(store));
    }
  }

  private static Outcome publish(LocalStore store) {
    return new ItemWriter(store)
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
