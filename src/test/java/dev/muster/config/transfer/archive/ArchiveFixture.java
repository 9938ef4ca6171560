package dev.muster.config.transfer.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads archives, and checks their items and errors. */
abstract class ArchiveFixture {
  static Bundle read(byte[] archive) {
    Bundle bundle = BundleFormat.detectAndRead(archive, ImportOptions.DEFAULT);
    assertEquals(List.of(), bundle.problems());
    return bundle;
  }

  static void assertItem(Bundle bundle, String name, String type, String content) {
    Bundle.Item item = bundle.items().get(name);
    assertTrue(item != null, () -> name + " is not in " + bundle.items().keySet());
    assertEquals(type, item.content().type());
    assertEquals(content, item.content().data().utf8());
  }

  static List<String> assertRejected(BundleFormat format, byte[] archive, String environment) {
    List<TransferException.FileError> problems;
    try {
      problems = format.read(archive, options(environment)).problems();
    } catch (TransferException unreadable) {
      problems = unreadable.problems();
    }
    assertFalse(problems.isEmpty(), "accepted");
    return problems.stream().map(TransferException.FileError::toString).toList();
  }

  static ImportOptions options(String environment) {
    return new ImportOptions(environment, "", StandardCharsets.UTF_8);
  }
}
