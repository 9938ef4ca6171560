package dev.muster.backup;

import static dev.muster.backup.BackupFixtures.BACKUP;
import static dev.muster.backup.BackupFixtures.CREATED_AT;
import static dev.muster.backup.BackupFixtures.ITEM;
import static dev.muster.backup.BackupFixtures.STATE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFormatTest {
  private static final Path GOLDEN = Path.of("src/test/resources/backup/format-1.backup");

  @Test
  void readsTheGoldenFile() throws IOException {
    assertEquals(new Backup("0.1.0-SNAPSHOT", CREATED_AT, null, STATE), BackupFiles.read(GOLDEN));
  }

  @Test
  void readsWhatItWrites() throws IOException {
    assertEquals(BACKUP, decode(encode(BACKUP)));
  }

  @Test
  void rejectsEveryFlippedBitAndWrongLength() throws IOException {
    byte[] good = encode(BACKUP);
    for (int bit = 0; bit < 8 * good.length; bit++) {
      byte[] bad = good.clone();
      bad[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThrows(InvalidBackupException.class, () -> decode(bad));
    }
    IntStream.rangeClosed(0, good.length + 1)
        .filter(length -> length != good.length)
        .forEach(length ->
            assertThrows(InvalidBackupException.class, () -> decode(Arrays.copyOf(good, length))));
  }

  @Test
  void namesTheVersionThatWroteANewerFormat() throws IOException {
    byte[] newer = encode(new Backup("9.1.0", CREATED_AT, null, STATE));
    newer["MUSTERBK".length()]++;
    assertTrue(
        assertThrows(InvalidBackupException.class, () -> decode(newer))
            .getMessage()
            .contains("9.1.0"));
  }

  @Test
  void anExtractHasOnlyItsItemsAndCannotBeWidened() throws IOException {
    Backup part = decode(encode(BACKUP.extract("shop", "web/")));
    assertEquals(STATE.tree().find(ITEM), part.state().tree().find(ITEM));
    assertEquals(Set.of("web"), part.state().tree().find(ITEM.ancestor(2)).children().keySet());
    assertEquals(Set.of("shop"), part.state().tree().find(ITEM.ancestor(1)).children().keySet());
    assertEquals(Map.of(), part.state().sessions());
    assertThrows(InvalidBackupException.class, () -> part.extract("shop", ""));
    assertThrows(InvalidBackupException.class, () -> BACKUP.extract("unknown", ""));
  }

  @Test
  void aTruncatedDownloadKeepsThePreviousFile(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("a.backup");
    byte[] bytes = encode(BACKUP);
    BackupFiles.save(file, out -> out.write(bytes));
    assertThrows(
        InvalidBackupException.class,
        () -> BackupFiles.save(file, out -> out.write(bytes, 0, 100)));
    assertEquals(BACKUP, BackupFiles.read(file));
    assertArrayEquals(new String[] {"a.backup"}, directory.toFile().list());
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  private static byte[] encode(Backup backup) throws IOException {
    var out = new ByteArrayOutputStream();
    BackupFormat.write(backup, out);
    return out.toByteArray();
  }

  private static Backup decode(byte[] bytes) throws IOException {
    return BackupFormat.read(new ByteArrayInputStream(bytes));
  }
}
