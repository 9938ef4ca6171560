package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.Zips;
import dev.muster.store.core.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests Muster's own archives, plain files, and the limits of all archives. */
class ArchivesTest extends ArchiveFixture {

  // Muster's format

  @Test
  void musterArchiveRoundTripsContentAndMetadata() {
    SortedMap<String, Bundle.Item> items = new TreeMap<>();
    ItemMetadata metadata =
        new ItemMetadata("team-a", "größer", new TreeMap<>(Map.of("zone", "eu", "tier", "1")));
    for (String name : List.of("a", "a/b.yaml", "a~", "q?x", "q:x", "ünï/c")) {
      items.put(
          name,
          new Bundle.Item(
              name,
              new Content("application/x-" + items.size(), Bytes.wrap(new byte[] {0, -1, 7})),
              name.equals("a") ? metadata : ItemMetadata.NONE));
    }
    Bundle bundle = new Bundle(items, List.of(), List.of(), List.of(), "");
    byte[] archive = MusterArchive.write(bundle, "shop", 42);
    Bundle again = read(archive);
    assertEquals(items, again.items());
    assertEquals(List.of(), again.skipped());
    assertEquals("namespace shop at revision 42", again.origin());
    assertArrayEquals(archive, MusterArchive.write(again, "shop", 42));
  }

  @Test
  void musterArchiveStoresContentsAsPlainFiles() {
    Bundle.Item item =
        new Bundle.Item(
            "a/b.yaml", new Content("application/yaml", Bytes.utf8("x: 1\n")), ItemMetadata.NONE);
    SortedMap<String, Bundle.Item> items = new TreeMap<>(Map.of("a/b.yaml", item));
    Archive archive =
        ZipReader.read(
            MusterArchive.write(new Bundle(items, List.of(), List.of(), List.of(), ""), "shop", 1),
            UTF_8);
    assertEquals(
        "x: 1\n", new String(archive.files().get("items/a/b.yaml"), StandardCharsets.UTF_8));
    String manifest =
        new String(archive.files().get(MusterArchive.MANIFEST), StandardCharsets.UTF_8);
    assertTrue(manifest.contains("\"muster\" : 1"), manifest);
    assertTrue(manifest.contains("\"file\" : \"items/a/b.yaml\""), manifest);
  }

  @Test
  void rejectsMalformedManifest() {
    String item = "{\"name\":\"a\",\"file\":\"f\",\"contentType\":\"text/plain\"}";
    assertEquals(
        List.of("f: Item 'a' is already defined by f."),
        assertRejected(
            BundleFormat.MUSTER,
            Zips.of("muster.json", "{\"muster\":1,\"items\":[" + item + "," + item + "]}", "f", ""),
            ""));
    assertEquals(
        List.of("muster.json: The archive has version 2; this server supports version 1."),
        assertRejected(
            BundleFormat.MUSTER, Zips.of("muster.json", "{\"muster\":2,\"items\":[]}"), ""));
    for (String malformed :
        List.of(
            "{",
            "[]",
            "{\"muster\":1}",
            "{\"muster\":1,\"items\":[{}]}",
            "{\"muster\":1,\"x\":1}")) {
      assertRejected(BundleFormat.MUSTER, Zips.of("muster.json", malformed), "");
    }
    assertRejected(BundleFormat.MUSTER, Zips.of("x", ""), "");
  }

  @Test
  void rejectsManifestFieldsOfWrongType() {
    String item = "{\"muster\":1,\"items\":[{\"name\":\"a\",\"file\":\"f\",\"contentType\":";
    Map.of(
            "{\"muster\":1,\"items\":[null]}",
            "muster.json: items[0] must be a JSON object.",
            item + "null}]}",
            "muster.json: items[0].contentType must be a string.",
            item + "\"a/b\",\"labels\":{\"zone\":null}}]}",
            "muster.json: items[0].labels.zone must be a string.",
            item + "\"a/b\",\"labels\":null}]}",
            "muster.json: items[0].labels must be a JSON object.",
            "{\"muster\":1,\"items\":{}}",
            "muster.json: The field \"items\" must be an array.",
            "{\"muster\":1,\"items\":[" + "{\"x\":[1]}" + "]}",
            "muster.json: Unknown field \"items[0].x\" for version 1.",
            "{\"muster\":1,\"items\":[{}]}",
            "muster.json: items[0] is missing \"name\".")
        .forEach((manifest, message) ->
            assertEquals(
                List.of(message),
                assertRejected(
                    BundleFormat.MUSTER, Zips.of("muster.json", manifest, "f", ""), "")));
  }

  /** The limits apply while streaming, before the values are materialized. */
  @Test
  void rejectsTooManyJsonValues() {
    String item = "{\"name\":\"a\",\"file\":\"f\",\"contentType\":\"a/b\"},";
    assertEquals(
        List.of("muster.json: The manifest lists more than 10000 items."),
        assertRejected(
            BundleFormat.MUSTER,
            Zips.of("muster.json", "{\"muster\":1,\"items\":[" + item.repeat(10_001)),
            ""));
    assertEquals(
        List.of("muster.json: The file has 8388609 bytes; 8388608 are allowed."),
        assertRejected(
            BundleFormat.MUSTER,
            Zips.of("muster.json", " ".repeat(TransferLimits.MANIFEST_BYTES_MAX + 1)),
            ""));
    assertEquals(
        List.of("The export has more than 10000 keys."),
        assertRejected(BundleFormat.CONSUL, bytes("[" + "{},".repeat(10_001)), ""));
    String message =
        assertRejected(BundleFormat.CONSUL, bytes("[{\"x\":[" + "[],".repeat(1_000_000)), "")
            .get(0);
    assertTrue(message.startsWith("Invalid JSON: Token count"), message);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  // Plain files

  @Test
  void importsPlainFilesByPath() {
    Bundle bundle =
        read(
            Zips.of(
                "checkout/application.yaml", "a: 1",
                "logback.xml", "<a/>",
                "motd", "hello",
                "key", "\u0000\u0001",
                ".gitignore", "x",
                ".github/workflows/x.yaml", "x",
                "__MACOSX/y", "x"));
    assertEquals(4, bundle.items().size());
    assertItem(bundle, "checkout/application.yaml", "application/yaml", "a: 1");
    assertItem(bundle, "logback.xml", "application/xml", "<a/>");
    assertItem(bundle, "motd", "text/plain", "hello");
    assertItem(bundle, "key", "application/octet-stream", "\u0000\u0001");
    assertEquals(3, bundle.skipped().size());
    assertEquals("", bundle.origin());
  }

  @Test
  void theCommitOfAGitArchiveIsItsOrigin() {
    String commit = "0123456789abcdef0123456789abcdef01234567";
    assertEquals("git commit " + commit, read(Zips.withComment(commit, "a", "x")).origin());
    assertEquals("", read(Zips.withComment("a comment", "a", "x")).origin());
  }

  // Limits and damaged archives

  @Test
  void rejectsZipBombAndTooManyFiles() {
    byte[] bomb = Zips.of("a", "\u0000".repeat(TransferLimits.CONTENTS_BYTES_MAX + 1));
    assertTrue(bomb.length < 1 << 20);
    assertEquals(
        List.of("The archive's files have more than 67108864 bytes in total."),
        assertRejected(BundleFormat.DIRECTORY, bomb, ""));
    String[] files = new String[2 * (TransferLimits.FILES_MAX + 1)];
    for (int i = 0; i < files.length; i += 2) {
      files[i] = "f" + i;
      files[i + 1] = "";
    }
    assertEquals(
        List.of("The archive has more than 10000 files."),
        assertRejected(BundleFormat.DIRECTORY, Zips.of(files), ""));
  }

  @Test
  void rejectsDamagedArchive() {
    byte[] whole = Zips.of("a", "some content that is long enough to be packed, packed, packed");
    for (int length = 4; length < 40; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThrows(
          TransferException.class,
          () -> BundleFormat.DIRECTORY.read(cut, ImportOptions.DEFAULT),
          "length " + length);
    }
    assertEquals(
        List.of("The file is not a zip archive."),
        assertRejected(BundleFormat.NACOS, new byte[100], ""));
  }

  @Test
  void emptyArchiveHasNoItems() {
    assertEquals(0, read(Zips.of()).items().size());
  }
}
