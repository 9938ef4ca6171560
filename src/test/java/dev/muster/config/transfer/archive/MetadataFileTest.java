package dev.muster.config.transfer.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.Zips;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataFileTest {
  private static Bundle read(String metadata) {
    return DirectoryArchive.read(
        Map.of(".muster.yaml", metadata.getBytes(UTF_8), "a.yaml", new byte[0], "x/b", new byte[0]),
        List.of());
  }

  @Test
  void specifiesOnlyTheFieldsThatItHas() {
    Bundle bundle =
        read(
            """
            items:
              a.yaml:
                owner: ""
                labels: {for.zone: a, version: 1.10, id: &id 007, same: *id}
              x/b:
                description: B
                contentType: application/json
                secret: true
            """);
    assertEquals(List.of(), bundle.problems());
    assertEquals(Set.of("a.yaml", "x/b"), bundle.items().keySet());
    var labels =
        new TreeMap<>(Map.of("for.zone", "a", "version", "1.10", "id", "007", "same", "007"));
    assertEquals(new MetadataChange("", null, labels, null), bundle.items().get("a.yaml").change());
    assertTrue(bundle.items().get("a.yaml").isTypeInferred());
    Bundle.Item b = bundle.items().get("x/b");
    assertEquals(new MetadataChange(null, "B", null, true), b.change());
    assertEquals("application/json", b.content().type());
    assertFalse(b.isTypeInferred());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# nothing yet", "items: {}", "items: {a.yaml: {}}"})
  void maySpecifyNothing(String metadata) {
    assertEquals(List.of(), read(metadata).problems());
    assertEquals(MetadataChange.NONE, read(metadata).items().get("a.yaml").change());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.yaml: {}                               | 1 | Unknown field 'a.yaml'. Expected: items.
          items:;  c.yaml: {}                      | 2 | The directory has no file 'c.yaml'.
          items:;  .muster.yaml: {}                | 2 | The directory has no file
          items:;  a.yaml:;    secrets: true       | 3 | Unknown field 'secrets'
          items:;  a.yaml:;    secret: yes         | 3 | Expected true or false.
          items:;  a.yaml:;    owner:              | 3 | Expected text.
          items:;  a.yaml:;    labels: [a]         | 3 | Expected a mapping.
          items:;  a.yaml:;    labels: {a b: c}    | 2 | A label name must be
          items:;  a.yaml:;    contentType: yaml   | 3 | The content type must be
          items:;  a.yaml: {};  a.yaml: {}         | 3 | a.yaml
          items: {};---;items: {}                  | 3 | Expected one document
          """)
  void reportsErrorsWithTheirLine(String metadata, int line, String message) {
    String problems = read(metadata.replace(';', '\n')).problems().toString();
    assertTrue(problems.startsWith("[.muster.yaml: Line " + line + ","), problems);
    assertTrue(problems.contains(message), problems);
  }

  @Test
  void rejectsAMetadataFileThatWouldBeIgnored() {
    Bundle bundle =
        DirectoryArchive.read(
            Map.of(".muster.yml", new byte[0], "x/.muster.yaml", new byte[0]),
            List.of(".muster.yaml"));
    assertEquals(3, bundle.problems().size());
    assertEquals(Map.of(), bundle.items());
  }

  @Test
  void isReadAtTheSelectedRootWhateverTheOtherFilesLookLike() {
    byte[] zip =
        Zips.of("c/.muster.yaml", "items: {muster.json: {owner: me}}", "c/muster.json", "{}");
    Bundle bundle = BundleFormat.detectAndRead(zip, new ImportOptions("", "c", UTF_8));
    assertEquals("me", bundle.inFolder("to").items().get("to/muster.json").change().owner());
  }
}
