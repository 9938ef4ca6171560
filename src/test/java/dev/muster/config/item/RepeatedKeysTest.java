package dev.muster.config.item;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.core.Bytes;
import dev.muster.core.Command;
import dev.muster.core.Feature;
import dev.muster.ledger.LocalLedger;
import dev.muster.ledger.Precondition;
import org.junit.jupiter.api.Test;

class RepeatedKeysTest {
  private static final Precondition ANY = new Precondition.None();

  @Test
  void areStoredOnlyOnceEveryMemberCanParseThem() {
    try (var ledger = new LocalLedger()) {
      new Namespaces(ledger).put("shop", "", ANY).join();
      assertInstanceOf(Outcome.Refused.class, publish(ledger));
      ledger.submit(new Command.EnableFeature(Feature.EXTENDED_CATALOG)).join();
      assertInstanceOf(Outcome.Written.class, publish(ledger));
    }
  }

  private static Outcome publish(LocalLedger ledger) {
    return new Configs(ledger)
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
