import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes target/THIRD-PARTY-NOTICES.txt from the server's SBOM, the legal files in its jars, the
 * licenses that Vite has collected, and supplement.txt. Maven runs this source file after the SBOM,
 * with the local repository as the argument.
 */
public final class Notices {
  private static final Path SBOM = Path.of("target/muster.cdx.json");
  private static final Path DASHBOARD = Path.of("target/quinoa/build");
  private static final Path SUPPLEMENT = Path.of("src/main/notices/supplement.txt");
  private static final Path OUTPUT = Path.of("target/THIRD-PARTY-NOTICES.txt");
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(.*/)?((licen[sc]e|notice|copying)[^/]*(?<!\\.class)|about\\.html)");
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String INTRODUCTION =
      """
      Third-party notices

      Muster includes the works below, under their own licenses. The source code of each Java
      library is on Maven Central, and that of each JavaScript package is in the npm registry,
      under the name and version given here.
      """;

  private final Set<String> components = new LinkedHashSet<>();

  /** Maps each text to the components that have it, so that it is printed once. */
  private final Map<String, Set<String>> texts = new LinkedHashMap<>();

  private final SortedMap<String, String> standardLicenses = new TreeMap<>();

  public static void main(String[] arguments) throws IOException {
    var notices = new Notices();
    notices.addJars(Path.of(arguments[0]));
    if (Files.exists(DASHBOARD)) { // A build with -Dquarkus.quinoa=false has no dashboard.
      notices.addPackages();
    }
    Files.writeString(OUTPUT, notices.render());
  }

  private void addJars(Path repository) throws IOException {
    List<JsonNode> jars =
        JSON.readTree(SBOM.toFile())
            .path("components")
            .valueStream()
            .filter(component -> component.path("purl").asText().contains("type=jar"))
            .sorted(Comparator.comparing(component -> component.path("purl").asText()))
            .toList();
    for (JsonNode jar : jars) {
      String group = jar.path("group").asText();
      String artifact = jar.path("name").asText();
      String version = jar.path("version").asText();
      String name = String.join(":", group, artifact, version);
      components.add(name + " (" + addLicenses(jar) + ")");

      String purl = jar.path("purl").asText();
      String classifier =
          purl.contains("classifier=") ? purl.replaceAll(".*classifier=([^&]*).*", "-$1") : "";
      Path folder = repository.resolve(Path.of(group.replace('.', '/'), artifact, version));
      addLegalFiles(name, folder.resolve(artifact + "-" + version + classifier + ".jar"));
    }
  }

  /** Keeps the standard texts of a component's licenses, and returns their names. */
  private String addLicenses(JsonNode component) {
    List<String> names = new ArrayList<>();
    for (JsonNode license : component.path("licenses").findValues("license")) {
      String name = license.path(license.has("id") ? "id" : "name").asText();
      names.add(name);
      if (license.has("text")) {
        byte[] text = Base64.getDecoder().decode(license.at("/text/content").asText());
        standardLicenses.put(name, new String(text, UTF_8));
      }
    }
    names.addAll(component.path("licenses").findValuesAsText("expression"));
    return String.join(", ", names);
  }

  private void addLegalFiles(String component, Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          addText(component, new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
        }
      }
    }
  }

  private void addPackages() throws IOException {
    for (JsonNode bundled : JSON.readTree(DASHBOARD.resolve("licenses.json").toFile())) {
      String name = bundled.path("name").asText() + "@" + bundled.path("version").asText();
      components.add(name + " (" + bundled.path("identifier").asText() + ")");
      addText(name, bundled.path("text").asText());
    }
  }

  private void addText(String component, String text) {
    if (!text.isBlank()) {
      String normalized = text.replace("\r\n", "\n").strip();
      texts.computeIfAbsent(normalized, any -> new TreeSet<>()).add(component);
    }
  }

  private String render() throws IOException {
    var out = new StringBuilder(INTRODUCTION);
    out.append(section("Components", String.join("\n", components)));
    texts.forEach(
        (text, owners) -> out.append(section("From " + String.join("\nFrom ", owners), text)));
    out.append('\n').append(Files.readString(SUPPLEMENT));
    standardLicenses.forEach((name, text) -> out.append(section("License " + name, text)));
    return out.toString();
  }

  private static String section(String title, String text) {
    return "\n%s\n%s\n%1$s\n\n%s\n".formatted("=".repeat(80), title, text.strip());
  }
}
