package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.Zips;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.junit.jupiter.api.Test;

class ZipReaderTest {
  /**
   * The output of Info-ZIP 3.0's {@code zip -qrX - .} for a folder with {@code a.txt} ("hello" and
   * a newline) and {@code empty}. Because it was written to a pipe, sizes and checksums are missing
   * from the local headers.
   */
  private static final byte[] STREAMED_ZIP =
      HexFormat.of()
          .parseHex(
              """
              504b03040a00080000000000215000000000000000000000000005000000656d707479504b070800
              0000000000000000000000504b030414000800080000002150000000000000000006000000050000
              00612e747874cb48cdc9c9e70200504b070820303a360800000006000000504b01021e030a000800
              000000002150000000000000000000000000050000000000000000000000a48100000000656d7074
              79504b01021e031400080008000000215020303a3608000000060000000500000000000000010000
              00a48133000000612e747874504b05060000000002000200660000006e0000000000
              """
                  .replaceAll("\\s", ""));

  private static String assertRejected(byte[] zip) {
    return String.valueOf(
        assertThrows(TransferException.class, () -> ZipReader.read(zip, UTF_8)).getMessage());
  }

  private static ByteBuffer littleEndian(byte[] zip) {
    return ByteBuffer.wrap(zip).order(ByteOrder.LITTLE_ENDIAN);
  }

  private static int directory(byte[] zip) {
    return littleEndian(zip).getInt(zip.length - 6);
  }

  @Test
  void readsStreamedZip() {
    Map<String, byte[]> files = ZipReader.read(STREAMED_ZIP, UTF_8).files();
    assertEquals(List.of("empty", "a.txt"), List.copyOf(files.keySet()));
    assertArrayEquals("hello\n".getBytes(StandardCharsets.UTF_8), files.get("a.txt"));
    assertArrayEquals(new byte[0], files.get("empty"));
  }

  @Test
  void listsSymbolicLinksSeparately() {
    byte[] zip = Zips.of("link.yaml", "/etc/passwd", "file.yaml", "a: 1");
    ByteBuffer bytes = littleEndian(zip);
    int entry = directory(zip);
    bytes.put(entry + 5, (byte) 3); // Marks the entry as created on Unix.
    bytes.putInt(entry + 38, 0120777 << 16);
    Archive archive = ZipReader.read(zip, UTF_8);
    assertEquals(List.of("file.yaml"), List.copyOf(archive.files().keySet()));
    assertEquals(List.of("link.yaml"), archive.links());
  }

  @Test
  void rejectsEveryTruncation() {
    byte[] whole = Zips.of("a", "some content to pack, pack, pack", "b", "more", "c", "");
    for (int length = 0; length < whole.length; length++) {
      assertRejected(Arrays.copyOf(whole, length));
    }
    for (int length = 0; length < STREAMED_ZIP.length; length++) {
      assertRejected(Arrays.copyOf(STREAMED_ZIP, length));
    }
  }

  @Test
  void rejectsMissingByte() {
    byte[] whole = Zips.of("a", "one", "b", "two", "c", "three");
    for (int from = 4; from < whole.length - 1; from++) {
      byte[] shortened = new byte[whole.length - 1];
      System.arraycopy(whole, 0, shortened, 0, from);
      System.arraycopy(whole, from + 1, shortened, from, shortened.length - from);
      assertRejected(shortened);
    }
  }

  @Test
  void rejectsFlippedBit() {
    byte[] zip = Zips.of("a", "some content that is not packed much");
    for (int offset = 30 + 1; offset < 60; offset++) {
      byte[] flipped = zip.clone();
      flipped[offset] ^= 4;
      assertEquals(
          "The archive is damaged: a has the wrong size or checksum.", assertRejected(flipped));
    }
  }

  @Test
  void rejectsInvalidEntryHeaders() {
    byte[] zip = Zips.of("a", "\u0000".repeat(100_000));
    int directory = directory(zip);
    for (int length : new int[] {0, 99_999, 100_001}) {
      byte[] other = zip.clone();
      littleEndian(other).putInt(directory + 24, length);
      assertEquals(
          "The archive is damaged: a has the wrong size or checksum.", assertRejected(other));
    }
    byte[] huge = zip.clone();
    littleEndian(huge).putInt(directory + 24, -1);
    assertEquals(
        "The archive's files have more than 67108864 bytes in total.", assertRejected(huge));
    for (int value : new int[] {-1, Integer.MAX_VALUE, zip.length, directory}) {
      byte[] other = zip.clone();
      littleEndian(other).putInt(directory + 20, value);
      assertEquals("The archive is damaged: a has an invalid offset.", assertRejected(other));
      other = zip.clone();
      littleEndian(other).putInt(directory + 42, value);
      assertTrue(assertRejected(other).startsWith("The archive is damaged: "));
    }
    byte[] encrypted = zip.clone();
    encrypted[directory + 8] |= 1;
    assertEquals("a: The file is encrypted and cannot be imported.", assertRejected(encrypted));
    byte[] unsupportedMethod = zip.clone();
    unsupportedMethod[directory + 10] = 93;
    assertEquals(
        "a: Unsupported compression method 93. Use deflate.", assertRejected(unsupportedMethod));
  }

  /** Overlapping entries would let a small archive be inflated many times. */
  @Test
  void rejectsOverlappingEntries() {
    String[] files = new String[200];
    for (int i = 0; i < files.length; i += 2) {
      files[i] = "%03d".formatted(i);
      files[i + 1] = "";
    }
    files[1] = "y".repeat(1 << 20);
    byte[] zip = Zips.of(files);
    int first = directory(zip);
    for (int i = 1; i < files.length / 2; i++) {
      int entry = first + i * (46 + 3);
      System.arraycopy(zip, first + 16, zip, entry + 16, 12); // Checksum and sizes.
      System.arraycopy(zip, first + 42, zip, entry + 42, 4); // Local header offset.
    }
    String message = assertRejected(zip);
    assertTrue(message.endsWith(" has an invalid offset."), message);
  }

  @Test
  void rejectsMoreEntriesThanDeclared() {
    byte[] zip = Zips.of("a", "one", "b", "two");
    littleEndian(zip).putShort(zip.length - 12, (short) 1);
    assertEquals("The archive is damaged: its directory is incomplete.", assertRejected(zip));
  }

  @Test
  void limitsExtraFields() throws IOException {
    int bytes = TransferLimits.ZIP_EXTRA_BYTES_MAX;
    int files = TransferLimits.ZIP_EXTRAS_BYTES_MAX / bytes;
    assertEquals(files, ZipReader.read(withExtraFields(files, bytes), UTF_8).files().size());
    String tooLarge = "The extra fields and comments of the files are too large.";
    assertEquals(tooLarge, assertRejected(withExtraFields(1, bytes + 4)));
    assertEquals(tooLarge, assertRejected(withExtraFields(files + 1, bytes)));
  }

  private static byte[] withExtraFields(int files, int bytesPerFile) throws IOException {
    var out = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(out)) {
      for (int i = 0; i < files; i++) {
        ZipEntry entry = new ZipEntry("file" + i);
        entry.setExtra(new byte[bytesPerFile]);
        zip.putNextEntry(entry);
      }
    }
    return out.toByteArray();
  }

  @Test
  void readsCommentThatContainsTheEndSignature() {
    String comment = "PK\u0005\u0006" + "x".repeat(30);
    assertEquals(comment, ZipReader.read(Zips.withComment(comment, "a", "one"), UTF_8).comment());
  }

  /** A directory entry is never inflated, whatever size it declares. */
  @Test
  void skipsDirectoryEntries() {
    byte[] zip = Zips.of("a/", "\u0000".repeat(TransferLimits.CONTENTS_BYTES_MAX + 1), "b", "x");
    assertEquals(List.of("b"), List.copyOf(ZipReader.read(zip, UTF_8).files().keySet()));
  }

  @Test
  void aNameMayBeRepeatedInUtf8() throws IOException {
    var out = new ByteArrayOutputStream();
    try (var zip = new ZipArchiveOutputStream(out)) {
      zip.setEncoding("GBK");
      zip.setCreateUnicodeExtraFields(ZipArchiveOutputStream.UnicodeExtraFieldPolicy.ALWAYS);
      zip.setComment("注释");
      zip.putArchiveEntry(new ZipArchiveEntry("上海.yaml"));
      zip.closeArchiveEntry();
    }
    assertEquals(
        List.of("上海.yaml"), List.copyOf(ZipReader.read(out.toByteArray(), UTF_8).files().keySet()));
  }
}
