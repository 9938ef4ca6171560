package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.Protection;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Decodes and encodes each stored JSON shape, and compares the result with that of the release that
 * introduced the format. Each line of the golden file has a shape, an input and a result, separated
 * by tabs. Never regenerate it: members of both releases share the tree during an upgrade.
 */
class StoredFormatTest {
  private static final Path GOLDEN = Path.of("src/test/resources/discovery/stored-json.tsv");
  private static final ObjectMapper JSON = new ObjectMapper();

  static Stream<String[]> goldenLines() throws IOException {
    return Files.readAllLines(GOLDEN).stream().map(line -> line.split("\t", 3));
  }

  @ParameterizedTest
  @MethodSource("goldenLines")
  void matchesGoldenBytes(String shape, String input, String expected) throws IOException {
    assertEquals(expected, roundTrip(shape, input));
  }

  static String roundTrip(String shape, String input) throws IOException {
    Bytes bytes = Bytes.utf8(input);
    StoredInstance stored = StoredInstance.of(bytes);
    try {
      return switch (shape) {
        case "instance" -> Registration.replaceInstance(stored, stored.instance()).utf8();
        case "fields" ->
            String.join(
                " ",
                stored.instance().address(),
                stored.instance().zone(),
                stored.graceMillis().toString(),
                stored.originalPayload(),
                String.valueOf(stored.checks().size()),
                stored.listedJson(9).utf8());
        case "checks" ->
            Registration.of("host", 1).with(CheckJson.read(JSON.readTree(input))).encode().utf8();
        case "status", "history" -> InstanceStatus.of(Map.of(shape, input)).attributes().toString();
        case "settings" -> ServiceSettings.decode(bytes).encode().utf8();
        case "protection" -> Protection.decode(bytes).encode().utf8();
        case "override" -> InstanceOverrides.encode(InstanceOverrides.decode(bytes)).utf8();
        default -> throw new AssertionError(shape);
      };
    } catch (MusterException e) {
      return e.code() + " " + e.getMessage();
    }
  }
}
