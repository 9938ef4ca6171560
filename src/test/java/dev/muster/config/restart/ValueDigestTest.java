package dev.muster.config.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import org.junit.jupiter.api.Test;

class ValueDigestTest {
  private static String digest(String text) {
    return ValueDigest.of("cart.env", new Content(Content.TYPE_DEFAULT, Bytes.utf8(text)));
  }

  @Test
  void anEnvFileChangesWithItsValuesButNotWithItsComments() {
    assertEquals(digest("A=$B"), digest("# Why\nA=\"$B\" # So"));
    assertNotEquals(digest("A=$B"), digest("A='$B'"));
    assertNotEquals(digest("A=$B"), digest("C=$B"));
  }
}
