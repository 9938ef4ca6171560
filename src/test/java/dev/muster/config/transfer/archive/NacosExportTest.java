package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.ItemMetadata;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.Zips;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the import of Nacos exports. */
class NacosExportTest extends ArchiveFixture {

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
  }

  @Test
  void aCommittedFileOfSuchANameIsASecretUnlessItsMetadataSaysOtherwise() {
    byte[] metadata = "items: {cipher-suites.yml: {secret: false}}".getBytes(UTF_8);
    byte[] content = "a: 1".getBytes(UTF_8);
    var files =
        Map.of("cipher-db.yml", content, "cipher-suites.yml", content, ".muster.yaml", metadata);
    Bundle commit = DirectoryArchive.read(files, List.of());
    assertTrue(commit.items().get("cipher-db.yml").metadata().isSecret());
    assertFalse(commit.items().get("cipher-suites.yml").metadata().isSecret());
    assertEquals(List.of(), commit.warnings());
  }

  @Test
  void aPlainFolderMustSayWhetherAFileOfSuchANameIsSecret() {
    byte[] unzipped = Zips.of("cipher-db.yml", "a: 1");
    assertEquals(1, assertRejected(BundleFormat.DIRECTORY, unzipped, "").size());
    for (boolean isSecret : List.of(true, false)) {
      String metadata = "items: {cipher-db.yml: {secret: " + isSecret + "}}";
      Bundle declared = read(Zips.of("cipher-db.yml", "a: 1", ".muster.yaml", metadata));
      assertEquals(isSecret, declared.items().get("cipher-db.yml").metadata().isSecret());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DEFAULT_GROUP/cart.yml, README.md, README.md, format=directory",
    "out/DEFAULT_GROUP/cart.yml, out/README.md, README.md, format=directory",
    "dev/DEFAULT_GROUP/cart.yml, README.md, dev/DEFAULT_GROUP/cart.yml, root=dev"
  })
  void theDefaultGroupIsNeverTakenForAFolder(
      String file, String other, String refused, String option) {
    byte[] zip = Zips.of(file, "a: 1", other, "text");

    var problem = BundleFormat.detectAndRead(zip, ImportOptions.DEFAULT).problems().get(0);

    assertEquals(refused, problem.file());
    assertTrue(problem.message().contains(option), problem::message);
    assertEquals(2, BundleFormat.DIRECTORY.read(zip, ImportOptions.DEFAULT).items().size());
  }

  @Test
  void anExportWithoutMetadataMayBeInAFolder() {
    Bundle bundle = read(Zips.of("out/DEFAULT_GROUP/cart.yml", "a: 1", "out/.gitignore", ""));
    assertEquals(Set.of("cart.yml"), bundle.items().keySet());
  }

  @Test
  void theCharsetAppliesToNamesAndToTheTypeText() {
    Charset gbk = Charset.forName("GBK");
    String metadata = "\uFEFFmetadata: [{dataId: 城市, group: DEFAULT_GROUP, type: text}]";
    byte[] zip =
        Zips.withNamesIn(
            gbk,
            Map.of(
                "DEFAULT_GROUP/城市",
                "上海".getBytes(gbk),
                ".metadata.yml",
                metadata.getBytes(StandardCharsets.UTF_16LE)));

    Bundle bundle = BundleFormat.detectAndRead(zip, new ImportOptions("", "", gbk));

    assertEquals("上海", Objects.requireNonNull(bundle.items().get("城市")).content().text());
    assertTrue(assertRejected(BundleFormat.NACOS, zip, "").get(0).contains("charset=GBK"));
  }

  @Test
  void theMetadataOfNacos1MayHaveAByteOrderMarkAndTrailingSpaces() {
    Bundle bundle = read(Zips.of("G/a", "", ".meta.yml", "\uFEFFG.a.app=shop \r\n"));
    assertEquals("shop", Objects.requireNonNull(bundle.items().get("G/a")).metadata().owner());
  }
}
