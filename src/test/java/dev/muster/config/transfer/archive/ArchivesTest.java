package dev.muster.config.transfer.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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

class ArchivesTest {
  private static Bundle read(byte[] archive) {
    Bundle bundle = BundleFormat.detectAndRead(archive, ImportOptions.DEFAULT);
    assertEquals(List.of(), bundle.problems());
    return bundle;
  }

  private static void assertItem(Bundle bundle, String name, String type, String content) {
    Bundle.Item item = bundle.items().get(name);
    assertTrue(item != null, () -> name + " is not in " + bundle.items().keySet());
    assertEquals(type, item.content().type());
    assertEquals(content, item.content().data().utf8());
  }

  private static List<String> assertRejected(
      BundleFormat format, byte[] archive, String environment) {
    List<TransferException.FileError> problems;
    try {
      problems = format.read(archive, options(environment)).problems();
    } catch (TransferException unreadable) {
      problems = unreadable.problems();
    }
    assertFalse(problems.isEmpty(), "accepted");
    return problems.stream().map(TransferException.FileError::toString).toList();
  }

  private static ImportOptions options(String environment) {
    return new ImportOptions(environment, "", StandardCharsets.UTF_8);
  }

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
            MusterArchive.write(new Bundle(items, List.of(), List.of(), List.of(), ""), "shop", 1));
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
        List.of("f: Missing file for item 'a'."),
        assertRejected(
            BundleFormat.MUSTER,
            Zips.of("muster.json", "{\"muster\":1,\"items\":[" + item + "]}"),
            ""));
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
        .forEach(
            (manifest, message) ->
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

  // Nacos

  @Test
  void importsNacosMetadata() {
    Bundle bundle =
        read(
            Zips.of(
                "DEFAULT_GROUP/checkout.yaml",
                "a: 1",
                "PAYMENT/limits",
                "max=3",
                ".metadata.yml",
                """
                metadata:
                - appName: shop
                  dataId: checkout.yaml
                  desc: what checkout needs
                  group: DEFAULT_GROUP
                  type: yaml
                - appName: ''
                  dataId: limits
                  desc: null
                  group: PAYMENT
                  type: properties
                """));
    assertItem(bundle, "checkout.yaml", "application/yaml", "a: 1");
    assertItem(bundle, "PAYMENT/limits", "text/x-java-properties", "max=3");
    ItemMetadata metadata = bundle.items().get("checkout.yaml").metadata();
    assertEquals("shop", metadata.owner());
    assertEquals("what checkout needs", metadata.description());
    assertEquals(ItemMetadata.NONE, bundle.items().get("PAYMENT/limits").metadata());
    assertEquals("Nacos", bundle.origin());
  }

  @Test
  void importsNacos1Export() {
    Bundle bundle =
        read(
            Zips.of(
                "DEFAULT_GROUP/a.json",
                "{}",
                "DEFAULT_GROUP/b.json",
                "{}",
                "G.1/com.shop.limits",
                "x",
                "G.1/plain",
                "x",
                ".meta.yml",
                String.join(
                    "\r\n",
                    "DEFAULT_GROUP.a~json.app=shop",
                    "G.1.com.shop~limits.app=pay",
                    "G.1.plain.app=old",
                    "")));
    assertItem(bundle, "a.json", "application/json", "{}");
    assertEquals(4, bundle.items().size());
    assertEquals("shop", bundle.items().get("a.json").metadata().owner());
    assertEquals("", bundle.items().get("b.json").metadata().owner());
    assertEquals("pay", bundle.items().get("G.1/com.shop.limits").metadata().owner());
    assertEquals("old", bundle.items().get("G.1/plain").metadata().owner());
  }

  /** The metadata of 9,999 configurations exceeds the size limit of a single item. */
  @Test
  void importsNacosMetadataForMaximumFileCount() {
    String[] files = new String[2 * TransferLimits.FILES_MAX];
    StringBuilder metadata = new StringBuilder("metadata:\n");
    for (int i = 0; i < files.length - 2; i += 2) {
      String dataId = "com.example.shop.configuration.of.a.service." + i + ".properties";
      files[i] = "DEFAULT_GROUP/" + dataId;
      files[i + 1] = "";
      metadata
          .append("- appName: shop\n  configTags: null\n  dataId: ")
          .append(dataId)
          .append("\n  desc: what it is for, as somebody wrote once in one or two short sentences")
          .append("\n  group: DEFAULT_GROUP\n  type: properties\n");
    }
    files[files.length - 2] = ".metadata.yml";
    files[files.length - 1] = metadata.toString();
    assertTrue(metadata.length() > 1 << 20);
    Bundle bundle = read(Zips.of(files));
    assertEquals(TransferLimits.FILES_MAX - 1, bundle.items().size());
    assertTrue(
        bundle.items().values().stream().allMatch(item -> item.metadata().owner().equals("shop")));
  }

  @Test
  void rejectsMalformedNacosExport() {
    assertEquals(
        List.of("x: Expected a path of the form group/dataId."),
        assertRejected(BundleFormat.NACOS, Zips.of("x", ""), ""));
    assertEquals(
        List.of("G1/a.yaml: Item 'G1/a.yaml' is already defined by DEFAULT_GROUP/G1/a.yaml."),
        assertRejected(
            BundleFormat.NACOS, Zips.of("DEFAULT_GROUP/G1/a.yaml", "", "G1/a.yaml", ""), ""));
    assertTrue(
        assertRejected(BundleFormat.NACOS, Zips.of("G/a", "", ".metadata.yml", "a: ["), "")
            .get(0)
            .startsWith(".metadata.yml: Line "));
    for (String other :
        List.of("metadata: [&a {desc: *a}]", "metadata: &a [{dataId: x}, *b]", "\u0001")) {
      assertRejected(BundleFormat.NACOS, Zips.of("G/a", "", ".metadata.yml", other), "");
    }
    for (String harmless :
        List.of("", "a", "[]", "metadata: a", "{[1]: {a: [b]}, metadata: [a, [b]]}")) {
      assertEquals(
          ItemMetadata.NONE,
          read(Zips.of("G/a", "", ".metadata.yml", harmless)).items().get("G/a").metadata());
    }
    assertEquals(
        List.of(".meta.yml: The line 'a=b' is not group.dataId.app=name."),
        assertRejected(BundleFormat.NACOS, Zips.of("G/a", "", ".meta.yml", "a=b"), ""));
  }

  // Consul

  @Test
  void importsConsulKeysAsItems() {
    Bundle bundle =
        read(
            """
            [
              {"key": "apps/", "flags": 0, "value": ""},
              {"key": "apps/shop/db.yaml", "flags": 0, "value": "YTogMQ=="},
              {"key": "apps/shop/empty", "flags": 42, "value": ""},
              {"key": "apps/shop/key", "flags": 0, "value": "AAE="}
            ]
            """
                .getBytes(StandardCharsets.UTF_8));
    assertItem(bundle, "apps/shop/db.yaml", "application/yaml", "a: 1");
    assertItem(bundle, "apps/shop/empty", "text/plain", "");
    assertEquals("application/octet-stream", bundle.items().get("apps/shop/key").content().type());
    assertEquals(List.of(new Bundle.SkippedFile("apps/", "is a folder")), bundle.skipped());
  }

  @Test
  void rejectsMalformedConsulExport() {
    byte[] export =
        "[{\"key\":\"a\",\"value\":\"?\"},{\"value\":\"\"},{\"key\":\"b\",\"value\":1}]"
            .getBytes(StandardCharsets.UTF_8);
    assertEquals(
        List.of(
            "a: The \"value\" is not base64.",
            "[1]: The entry has no \"key\".",
            "b: The \"value\" is not base64."),
        assertRejected(BundleFormat.CONSUL, export, ""));
    for (String other : List.of("", "{}", "[", "x", "null")) {
      assertRejected(BundleFormat.CONSUL, other.getBytes(StandardCharsets.UTF_8), "");
    }
  }

  // Apollo

  private static final byte[] APOLLO =
      Zips.of(
          "apollo/shop/app.metadata", "{}",
          "apollo/shop/DEV/default.cluster.metadata", "{}",
          "apollo/shop/DEV/shop+default+application.properties", "a=1",
          "apollo/shop/DEV/shop+default+logging.yml", "b: 2",
          "apollo/shop/DEV/shop+eu+application.properties", "a=2",
          "apollo/shop/PRO/shop+default+application.properties", "a=3",
          "shop+extra.appnamespace.metadata", "{}");

  @Test
  void importsSelectedApolloEnvironment() {
    assertEquals(BundleFormat.APOLLO, BundleFormat.detect(ZipReader.read(APOLLO)));
    Bundle bundle = BundleFormat.APOLLO.read(APOLLO, options("DEV"));
    assertEquals(3, bundle.items().size());
    assertItem(bundle, "shop/application.properties", "text/x-java-properties", "a=1");
    assertItem(bundle, "shop/logging.yml", "application/yaml", "b: 2");
    assertItem(bundle, "shop/eu/application.properties", "text/x-java-properties", "a=2");
    assertEquals(4, bundle.skipped().size());
    assertEquals("Apollo, DEV", bundle.origin());
  }

  /** Since version 2.0, the portal exports an array of items for every format. */
  @Test
  void convertsApolloItemsToText() {
    Bundle bundle =
        read(
            Zips.of(
                "apollo/shop/app.metadata",
                "{}",
                "apollo/shop/DEV/shop+default+application.properties",
                """
                [{"id":0,"namespaceId":0,"key":"timeout","type":0,"value":"5","comment":"in seconds",\
                "lineNum":2,"dataChangeCreatedBy":"apollo"},
                {"id":0,"namespaceId":0,"key":"","value":"","comment":"# of the shop","lineNum":1},
                {"id":0,"namespaceId":0,"key":"","value":"","comment":"","lineNum":3},
                {"id":0,"namespaceId":0,"key":"motd","value":"größer \\u003d\\nbesser","lineNum":4},
                {"id":0,"namespaceId":0,"key":"a b","lineNum":5}]
                """,
                "apollo/shop/DEV/shop+default+logging.yml",
                "[{\"id\":0,\"key\":\"content\",\"value\":\"b: 2\\n\",\"lineNum\":1}]",
                "apollo/shop/DEV/shop+default+empty.properties",
                "[]",
                "apollo/shop/DEV/shop+default+none.yml",
                "",
                "apollo/shop/DEV/shop+default+list.json",
                "[{\"key\":\"a\",\"value\":1}]",
                "apollo/shop/DEV/shop+default+old.properties",
                "[0]=a"));
    assertItem(
        bundle,
        "shop/application.properties",
        "text/x-java-properties",
        """
        # of the shop
        # in seconds
        timeout=5

        motd=größer =\\nbesser
        a\\ b=
        """);
    assertItem(bundle, "shop/logging.yml", "application/yaml", "b: 2\n");
    assertEquals(
        List.of(
            "shop/application.properties",
            "shop/list.json",
            "shop/logging.yml",
            "shop/old.properties"),
        List.copyOf(bundle.items().keySet()));
    assertItem(bundle, "shop/list.json", "application/json", "[{\"key\":\"a\",\"value\":1}]");
    assertItem(bundle, "shop/old.properties", "text/x-java-properties", "[0]=a");
  }

  @Test
  void importsSingleApplicationApolloExport() {
    Bundle bundle =
        read(
            Zips.of(
                "export.manifest.json",
                "{}",
                "shop/DEV/shop+default+application.properties",
                "[{\"key\":\"a\",\"value\":\"1\",\"lineNum\":1}]",
                "shop/DEV/default.cluster.metadata",
                "{}"));
    assertItem(bundle, "shop/application.properties", "text/x-java-properties", "a=1\n");
    assertEquals(1, bundle.items().size());
    assertEquals(2, bundle.skipped().size());
  }

  @Test
  void rejectsMalformedApolloItems() {
    String file = "a+default+b.properties";
    assertEquals(
        List.of(file + ": Apollo's item [1] has neither key nor value."),
        assertRejected(BundleFormat.APOLLO, Zips.of(file, "[{\"key\":\"a\"},{}]"), ""));
    for (String broken : List.of("[{\"key\":\"a\",\"value\":\"1\"}", "[{}]", "[] a=1")) {
      assertRejected(BundleFormat.APOLLO, Zips.of(file, broken), "");
    }
  }

  @Test
  void rejectsAmbiguousApolloEnvironment() {
    String expected =
        "The export contains the environments DEV, PRO. Select one with the 'environment' parameter.";
    assertEquals(List.of(expected), assertRejected(BundleFormat.APOLLO, APOLLO, ""));
    assertEquals(List.of(expected), assertRejected(BundleFormat.APOLLO, APOLLO, "UAT"));
    assertEquals(
        List.of("a/b: Expected a path of the form owner/app/environment/app+cluster+namespace."),
        assertRejected(BundleFormat.APOLLO, Zips.of("a/b", ""), ""));
  }

  @Test
  void detectsApolloWithoutMetadataAndWarnsOfDrafts() {
    Bundle bundle =
        read(
            Zips.of(
                "pay/PRO/pay+default+application.properties",
                "[{\"key\":\"a\",\"value\":\"1\"}]",
                "__MACOSX/pay/._PRO",
                "x"));
    assertItem(bundle, "pay/application.properties", "text/x-java-properties", "a=1\n");
    assertTrue(bundle.warnings().get(0).contains("drafts"));
    assertItem(
        read(Zips.of("team/pay/application+eu+big.yml", "a: 1")),
        "team/pay/application+eu+big.yml",
        "application/yaml",
        "a: 1");
  }

  @Test
  void findsNacosSecretsInOldAndRepackedExports() {
    for (byte[] export :
        List.of(
            Zips.of("DEFAULT_GROUP/cipher-db.yml", "a: 1"),
            Zips.of("PAY/cipher-aes-db.yml", "a: 1"),
            Zips.of(
                "out/PAY/cipher-db.yml",
                "a: 1",
                "out/.metadata.yml",
                "",
                "out/.DS_Store",
                "x",
                "__MACOSX/._out",
                "x"))) {
      assertEquals(
          List.of(true),
          read(export).items().values().stream().map(item -> item.metadata().isSecret()).toList());
    }
    assertEquals(1, read(Zips.of("cipher-db.yml", "a: 1")).warnings().size());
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
