package dev.muster.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Prerequisites;
import dev.muster.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the archive's third-party notices cover everything that it ships. */
@Tag("extended")
class NoticesIT {
  private static final Path TARGET = MusterProcess.jar().getParent().getParent();
  private static final Path DASHBOARD = TARGET.resolve("quinoa/build");

  /** The licenses whose standard text is enough, without a copyright notice of the component. */
  private static final Pattern NEEDS_NO_COPYRIGHT = Pattern.compile("Apache-2.0|CC0-1.0|MIT-0");

  @TempDir static Path archive;
  private static String notices;

  /** The licenses of each listed component. */
  private static Map<String, String> listed;

  @BeforeAll
  static void unpack() throws Exception {
    Path file = TARGET.resolve("muster-" + Version.CURRENT + ".tar.gz");
    new Shell(archive, Map.of("file", file.toString()))
        .run("tar -xzf \"$file\" --strip-components=1");
    notices = Files.readString(archive.resolve("THIRD-PARTY-NOTICES.txt"));
    listed =
        Pattern.compile("(?m)^(\\S+[:@]\\d\\S*) \\((.*)\\)$")
            .matcher(notices.substring(0, notices.indexOf("\nFrom ")))
            .results()
            .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2)));
  }

  @Test
  void listEveryJar() throws IOException {
    List<String> prefixes =
        listed.keySet().stream()
            .map(name -> name.replaceFirst(":", ".").replace(':', '-'))
            .toList();
    List<String> jars = fileNames(archive.resolve("lib/lib"), ".jar");
    assertTrue(jars.size() > 100, jars::toString);
    assertEquals(
        List.of(),
        jars.stream().filter(jar -> prefixes.stream().noneMatch(jar::startsWith)).toList());
  }

  @Test
  void listEveryPackageAndFontOfTheDashboard() throws IOException {
    Prerequisites.require(Files.exists(DASHBOARD), "a build with the dashboard");
    var json = new ObjectMapper();
    Stream<String> direct =
        json.readTree(Path.of("dashboard/package.json").toFile())
            .path("dependencies")
            .propertyStream()
            .map(Map.Entry::getKey);
    List<String> bundled =
        json.readTree(DASHBOARD.resolve("licenses.json").toFile()).findValuesAsText("name");
    assertEquals(
        List.of(),
        Stream.concat(direct, bundled.stream())
            .filter(name -> listed.keySet().stream().noneMatch(at -> at.startsWith(name + "@")))
            .toList());

    List<String> fonts = fileNames(DASHBOARD, ".woff2");
    assertFalse(fonts.isEmpty());
    for (String font : fonts) {
      assertTrue(notices.contains(font.replaceFirst("(-Italic)?-.{8}\\.woff2", "")), font);
    }
  }

  /** Add the notice of a component that fails this test to src/main/notices/supplement.txt. */
  @Test
  void haveTheCopyrightOfEachComponentWhoseLicenseRequiresIt() {
    listed.forEach((name, licenses) -> {
      String withoutVersion = name.replaceFirst("[:@][^:@]*$", "");
      assertTrue(
          NEEDS_NO_COPYRIGHT.matcher(licenses).find()
              || notices.contains("\nFrom " + name + "\n")
              || notices.contains("\nFor " + withoutVersion + "\n"),
          name + " (" + licenses + ")");
    });
  }

  @Test
  void haveTheLicenseTextsAndTheNoticeFilesOfTheJars() throws IOException {
    for (String license : List.of("Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "EPL-2.0", "MIT")) {
      assertTrue(notices.contains("\nLicense " + license + "\n"), license);
    }
    Path folder = archive.resolve("lib/lib/main");
    String jar =
        fileNames(folder, ".jar").stream().filter(at -> at.contains("sshd")).findAny().get();
    try (var zip = new ZipFile(folder.resolve(jar).toFile())) {
      byte[] notice = zip.getInputStream(zip.getEntry("META-INF/NOTICE")).readAllBytes();
      assertTrue(new String(notice, UTF_8).strip().lines().allMatch(notices::contains));
    }
  }

  private static List<String> fileNames(Path folder, String extension) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(extension))
          .toList();
    }
  }
}
