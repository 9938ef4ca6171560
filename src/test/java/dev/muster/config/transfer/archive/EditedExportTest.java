package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.Zips;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
    ZipReader.read(MusterArchive.write(bundle.build(""), "shop", 7))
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

  @Test
  void aFileThatACaseInsensitiveDiskHasLostDoesNotCountAsRemoved() {
    Map<String, String> files = unpacked(List.of("Cart.yaml", "cart.yaml"));
    files.remove("items/cart.yaml");

    String problem = assertRejected(BundleFormat.MUSTER, zipped("shop/", files), "").get(0);

    assertTrue(problem.startsWith("items/cart.yaml: The file is missing, but items/Cart"), problem);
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
