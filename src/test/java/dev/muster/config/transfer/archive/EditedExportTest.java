package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.text.Normalizer.Form.NFD;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.Zips;
import dev.muster.store.core.Bytes;
import java.nio.charset.Charset;
import java.text.Normalizer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests exports that were unpacked, edited and zipped again. */
class EditedExportTest extends ArchiveFixture {
  /** Exports items that team-a owns, and returns the archive's files. */
  private static Map<String, String> unpacked(List<String> items, String... secrets) {
    Bundle.Builder bundle = new Bundle.Builder();
    var metadata = new ItemMetadata("team-a", "", new TreeMap<>());
    for (String name : items) {
      var content = new Content("application/yaml", Bytes.utf8("a: 1"));
      bundle.add(name, new Bundle.Item(name, content, metadata));
    }
    List.of(secrets).forEach(bundle::omitSecret);
    Map<String, String> files = new TreeMap<>();
    ZipReader.read(MusterArchive.write(bundle.build(""), "shop", 7), UTF_8)
        .files()
        .forEach((path, content) -> files.put(path, new String(content, UTF_8)));
    return files;
  }

  private static byte[] zipped(String folder, Map<String, String> files, String... others) {
    Stream<String> own =
        files.entrySet().stream().flatMap(at -> Stream.of(folder + at.getKey(), at.getValue()));
    return Zips.of(Stream.concat(own, Stream.of(others)).toArray(String[]::new));
  }

  private static ItemMetadata metadata(Bundle bundle, String item) {
    return Objects.requireNonNull(bundle.items().get(item), item).metadata();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "shop/", "home/ann/shop/", "shop\\"})
  void importsEditedAddedAndRemovedFiles(String folder) {
    Map<String, String> files = unpacked(List.of("cart.yaml", "old.yaml"));
    files.put("items/cart.yaml", "a: 2");
    files.put("items/pay/pay.json", "{}");
    files.remove("items/old.yaml");
    for (String other : List.of(".DS_Store", "Thumbs.db", "Desktop.ini", "._x", ".gitignore")) {
      files.put("items/" + other, "x");
    }
    files.put("notes.txt", "x");
    byte[] zip = zipped(folder, files, "__MACOSX/shop/._muster.json", "x", "desktop.ini", "x");

    Bundle bundle = read(zip);

    assertEquals(Set.of("cart.yaml", "pay/pay.json"), bundle.items().keySet());
    assertItem(bundle, "cart.yaml", "application/yaml", "a: 2");
    assertItem(bundle, "pay/pay.json", "application/json", "{}");
    assertEquals("team-a", metadata(bundle, "cart.yaml").owner());
    assertEquals(
        List.of("'old.yaml' is not imported, because its file was removed."), bundle.warnings());
    assertEquals(bundle, BundleFormat.MUSTER.read(zip, ImportOptions.DEFAULT));
    assertEquals(bundle, BundleFormat.DIRECTORY.read(zip, ImportOptions.DEFAULT));
  }

  @Test
  void aDirectoryMayContainAnExportOrAnotherFileOfThatName() {
    assertEquals(
        Set.of("app/muster.json"), read(Zips.of("app/muster.json", "{}")).items().keySet());
    assertEquals(
        Set.of("cart.yaml", "saved/muster.json"),
        read(zipped("saved/", unpacked(List.of()), "cart.yaml", "a: 1")).items().keySet());
  }

  @Test
  void anItemKeepsItsNameIfMacOsDecomposesThatOfItsFile() {
    Map<String, String> files = unpacked(List.of("k\u00f6ln.yaml"));
    files.remove("items/k\u00f6ln.yaml");
    files.put("items/ko\u0308ln.yaml", "a: 2");

    Bundle bundle = read(zipped("shop/", files));

    assertEquals(Set.of("k\u00f6ln.yaml"), bundle.items().keySet());
    assertItem(bundle, "k\u00f6ln.yaml", "application/yaml", "a: 2");
  }

  /** Returns the files of an export of 0.9.0, which names each like its item. */
  private static Map<String, String> unpackedEarlier(String... items) {
    Map<String, String> files = new TreeMap<>();
    String entry = "{\"name\":\"%s\",\"file\":\"items/%<s\",\"contentType\":\"application/yaml\"}";
    String listed = Stream.of(items).map(entry::formatted).collect(joining(","));
    files.put("muster.json", "{\"muster\":1,\"items\":[" + listed + "]}");
    Stream.of(items).forEach(item -> files.put("items/" + item, "a: 1"));
    return files;
  }

  private static Map<String, byte[]> encoded(String folder, Map<String, String> files) {
    Map<String, byte[]> encoded = new TreeMap<>();
    files.forEach((path, text) -> encoded.put(folder + path, text.getBytes(UTF_8)));
    return encoded;
  }

  @Test
  void aFileThatACaseInsensitiveDiskHasLostDoesNotCountAsRemoved() {
    Map<String, String> files = unpackedEarlier("Cart.yaml", "cart.yaml");
    files.remove("items/cart.yaml");

    String problem = assertRejected(BundleFormat.MUSTER, zipped("shop/", files), "").get(0);

    assertTrue(problem.startsWith("items/cart.yaml: The file is missing, but items/Cart"), problem);
  }

  @Test
  void mergedFoldersKeepTheirItemsButARenamedFileIsAnotherItem() {
    Map<String, String> files = unpackedEarlier("Pay/a.yaml", "pay/b.yaml", "Cart.yaml");
    files.put("items/Pay/b.yaml", files.remove("items/pay/b.yaml"));
    files.put("items/cart.yaml", files.remove("items/Cart.yaml"));

    assertEquals(
        Set.of("Pay/a.yaml", "pay/b.yaml", "cart.yaml"), read(zipped("", files)).items().keySet());
  }

  @Test
  void everyItemGetsAFileThatAllSystemsCanStore() {
    Map<String, String> expected = new TreeMap<>();
    String[] itemsAndFiles = {
      "Cart.yaml",
      "Cart.yaml",
      "cart.yaml",
      "cart~2.yaml",
      "Pay/a.yaml",
      "Pay/a.yaml",
      "pay/b.yaml",
      "pay~2/b.yaml",
      "db",
      "db~2",
      "db/url",
      "db/url",
      "aux.yaml",
      "_aux.yaml",
      "COM1/auxiliary.yaml",
      "_COM1/auxiliary.yaml",
      "a:b",
      "a_b~2",
      "a_b",
      "a_b",
      "back\\slash",
      "back_slash",
      "dot./space ",
      "dot_/space_",
      "ko\u0308ln",
      "ko\u0308ln",
      "k\u00f6ln",
      "k\u00f6ln~2",
      ".env",
      ".env",
      "Thumbs.db",
      "_Thumbs.db",
      "__MACOSX/._a",
      "___MACOSX/_._a",
      "长".repeat(90) + ".yaml",
      "长".repeat(50) + ".yaml"
    };
    for (int i = 0; i < itemsAndFiles.length; i += 2) {
      expected.put(itemsAndFiles[i], "items/" + itemsAndFiles[i + 1]);
    }
    assertEquals(expected, new TreeMap<>(ExportFiles.of(expected.keySet())));

    Map<String, String> onMacOs = new TreeMap<>();
    unpacked(List.copyOf(expected.keySet()))
        .forEach((path, text) -> onMacOs.put(Normalizer.normalize(path, NFD), text));
    Bundle bundle = read(zipped("shop/", onMacOs));
    assertEquals(expected.keySet(), bundle.items().keySet());
    assertEquals(List.of(), bundle.warnings());
  }

  @Test
  void anAddedFileJoinsTheFolderOfItsNeighborsAndLeftoversAreSkipped() {
    Map<String, String> files = unpacked(List.of("Pay/a", "pay/a", "eu:west/a"));
    for (String added :
        List.of("pay~2/b", "eu_west/new/b", "ko\u0308ln", "Pay/a~", "Pay/.a.swp", ".directory")) {
      files.put("items/" + added, "x");
    }

    assertEquals(
        Set.of("Pay/a", "pay/a", "eu:west/a", "pay/b", "eu:west/new/b", "k\u00f6ln"),
        read(zipped("", files)).items().keySet());
  }

  @ParameterizedTest
  @CsvSource({
    "IBM437, shop/, köln.yaml, neu.yaml",
    "IBM850, Prüfung\\, søk/größe.yaml, grüße.yaml",
    "IBM866, Новая папка/, cart.yaml, new.yaml",
    "GBK, 新建文件夹/, 上海.yaml, 北京.yaml",
    "windows-31j, '', 表示.yaml, 設定.yaml"
  })
  void theManifestProvesTheCodePageOfWindowsExplorer(
      Charset codePage, String folder, String item, String added) {
    Map<String, String> files = unpacked(List.of(item));
    files.put("items/" + added, "a: 2");

    Bundle bundle = read(Zips.withNamesIn(codePage, encoded(folder, files)));

    assertEquals(Set.of(item, added), bundle.items().keySet());
  }

  @Test
  void aNameWhoseCodePageIsUnknownNeedsTheOption() {
    Map<String, String> files = unpacked(List.of("cart.yaml"));
    files.put("items/köln.yaml", "a: 2");
    Charset codePage = Charset.forName("IBM850");
    byte[] zip = Zips.withNamesIn(codePage, encoded("", files));

    String problem = assertRejected(BundleFormat.MUSTER, zip, "").get(0);
    assertTrue(problem.contains("are not UTF-8") && problem.contains("'charset'"), problem);
    var ofTexts = new ImportOptions("", "", Charset.forName("windows-1252"));
    assertThrows(TransferException.class, () -> BundleFormat.detectAndRead(zip, ofTexts));
    assertEquals(
        Set.of("cart.yaml", "köln.yaml"),
        BundleFormat.detectAndRead(zip, new ImportOptions("", "", codePage)).items().keySet());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void theManifestMayHaveCrlfAndAByteOrderMark(Charset charset) {
    Map<String, String> files = unpacked(List.of("köln.yaml"), "cart-prod.yaml");
    Map<String, byte[]> saved = encoded("shop/", files);
    for (String file : List.of("muster.json", "omitted-secrets.json")) {
      String text = Objects.requireNonNull(files.get(file));
      saved.put("shop/" + file, ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(charset));
    }

    assertEquals(read(zipped("", files)), read(Zips.withNamesIn(UTF_8, saved)));
  }

  @ParameterizedTest
  @CsvSource({
    "GBK, 上海, GBK, UTF-8, text/plain; charset=GBK",
    "GBK, ascii, UTF-8, UTF-8, text/plain; charset=GBK",
    "GBK, 上海, UTF-8, UTF-8, text/plain",
    "ISO-8859-1, Köln, UTF-8, UTF-8, text/plain",
    "ISO-8859-1, Köln, UTF-16, UTF-8, text/plain",
    "UTF-16, Köln, UTF-16, UTF-8, text/plain; charset=UTF-16",
    "UTF-8, 上海, GBK, GBK, text/plain; charset=GBK"
  })
  void anEditedFileHasTheCharsetInWhichItWasSaved(
      Charset before, String text, Charset savedIn, Charset option, String type) {
    Bundle.Builder exported = new Bundle.Builder();
    var content = new Content("text/plain; charset=" + before, Bytes.wrap("a".getBytes(before)));
    exported.add("a", new Bundle.Item("a", content, ItemMetadata.NONE));
    Map<String, byte[]> files =
        new TreeMap<>(
            ZipReader.read(MusterArchive.write(exported.build(""), "shop", 7), UTF_8).files());
    files.put("items/a", text.getBytes(savedIn));

    Bundle bundle =
        BundleFormat.detectAndRead(
            Zips.withNamesIn(UTF_8, files), new ImportOptions("", "", option));

    assertEquals(type, Objects.requireNonNull(bundle.items().get("a")).content().type());
  }

  @Test
  void namesOmittedSecretsWithoutChangingTheManifest() {
    Map<String, String> plain = unpacked(List.of("cart.yaml"));
    Map<String, String> files = unpacked(List.of("cart.yaml"), "cart-prod.yaml");

    assertFalse(plain.containsKey("omitted-secrets.json"));
    assertEquals(plain.get("muster.json"), files.get("muster.json"));
    assertEquals(Set.of(), read(zipped("", plain)).omittedSecrets());
    Bundle bundle = read(zipped("shop/", files));
    assertEquals(Set.of("cart-prod.yaml"), bundle.omittedSecrets());
    assertEquals(Set.of("eu/cart-prod.yaml"), bundle.inFolder("eu").omittedSecrets());
  }

  @Test
  void aFileThatSuppliesAnOmittedSecretBecomesASecret() {
    Map<String, String> files = unpacked(List.of("cart.yaml"), "cart-prod.yaml");
    files.put("items/cart-prod.yaml", "password: real");
    files.put("items/cart-dev.yaml", "password: dev");

    Bundle bundle = read(zipped("shop/", files));

    assertTrue(metadata(bundle, "cart-prod.yaml").isSecret());
    assertFalse(metadata(bundle, "cart-dev.yaml").isSecret());
    assertEquals(Set.of(), bundle.omittedSecrets());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "[1]", "[\"\"]", "["})
  void rejectsAMalformedListOfSecrets(String list) {
    byte[] zip = zipped("", unpacked(List.of()), "omitted-secrets.json", list);

    String problem = assertRejected(BundleFormat.MUSTER, zip, "").get(0);

    assertTrue(problem.startsWith("omitted-secrets.json: "), problem);
  }
}
