package dev.muster.config.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class ReleasesTest {
  /** Sequential node names use ASCII digits, but the default locale may use others. */
  @Test
  void findsReleaseInAnyLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG"));
    try (LocalStore store = new LocalStore()) {
      assertEquals("١", "%d".formatted(1), "this locale has digits of its own");
      new Namespaces(store).put("n", "", new Precondition.None()).join();
      new DirectChanges(store)
          .put(
              "n",
              "x",
              "text/plain",
              Bytes.utf8("1"),
              Publication.ANONYMOUS,
              new Precondition.None())
          .join();
      assertNotNull(Releases.find(store.local(), "n", "x", 1));
    } finally {
      Locale.setDefault(before);
    }
  }
}
