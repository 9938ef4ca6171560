package dev.muster.config.restart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import org.junit.jupiter.api.Test;

class ValueDigestTest {
  private static String digest(String text) {
    return new ValueDigest("cart-variables", true)
        .of(new Content(Content.TYPE_DEFAULT, Bytes.utf8(text)));
  }

  @Test
  void aHashSignIsNoCommentInATextThatNobodyReadsAsAnEnvFile() {
    var digest = new ValueDigest("cart.env", false);
    assertNotEquals(
        digest.of(new Content(Content.TYPE_DEFAULT, Bytes.utf8("A=1"))),
        digest.of(new Content(Content.TYPE_DEFAULT, Bytes.utf8("A=1 # 2"))));
  }

  @Test
  void anEnvFileChangesWithItsValuesButNotWithItsComments() {
    assertEquals(digest("A=$B"), digest("# Why\nA=\"$B\" # So"));
    assertNotEquals(digest("A=$B"), digest("A='$B'"));
    assertNotEquals(digest("A=$B"), digest("C=$B"));
  }
}
