package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.kubernetes.Dockerfile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Asks a real JVM which options it has got from the image's entry point and from the archive. */
@DisabledOnOs(OS.WINDOWS)
@Tag("gate")
class UserOptionsTest {
  private static final String PRINT = "-XX:+PrintFlagsFinal ";

  @TempDir Path directory;
  private Path image;

  /** Stands in for the server. */
  static final class Probe {
    private Probe() {}

    public static void main(String[] arguments) {
      System.out.println("note: ".concat(System.getProperty("note", "")));
    }
  }

  @BeforeEach
  void copyTheImagesScripts() throws IOException {
    image = Files.createDirectory(directory.resolve("the \"image's\" folder"));
    for (Dockerfile.Copy copy : Dockerfile.of("Dockerfile.jvm").image().copies()) {
      if (copy.from().isEmpty()) {
        Path source = Path.of(copy.source());
        Files.copy(source, image.resolve(source.getFileName()));
      }
    }
    writeProbe(image);
  }

  @Test
  void imageAppliesItsDefaultsAndCacheBesideOtherOptions() throws Exception {
    String output = runImage("server", "JDK_JAVA_OPTIONS", "-XX:MaxRAM=64g");
    assertEquals("75.000000", flag(output, "MaxRAMPercentage"));
    assertEquals("true", flag(output, "UseCompressedOops"));
    assertEquals("1", flag(output, "GCTimeRatio"));
    assertEquals("true", flag(output, "UseCompactObjectHeaders"));
    assertEquals(image.toRealPath() + "/muster.aot", flag(output, "AOTCache"));
  }

  @ParameterizedTest
  @CsvSource({
    "server, JDK_JAVA_OPTIONS, -Dnote=\"a b\"",
    "server, JAVA_TOOL_OPTIONS, -Dnote='a b'",
    "server, JAVA_OPTS, -Dnote=a",
    "services, JDK_JAVA_OPTIONS, -Dnote=a",
    "services, JAVA_TOOL_OPTIONS, -Dnote=\"a b\""
  })
  void usersOptionsWinInTheImage(String command, String variable, String note) throws Exception {
    String output =
        runImage(
            command, variable, "-XX:MaxRAM=100g -XX:MaxRAMPercentage=40 -XX:GCTimeRatio=7 " + note);
    assertEquals(Long.toString(40L << 30), flag(output, "MaxHeapSize"));
    assertEquals("7", flag(output, "GCTimeRatio"));
    assertTrue(output.endsWith(note.contains(" ") ? "note: a b\n" : "note: a\n"), output);
  }

  @Test
  void initialPercentageWinsOverTheTunedSize() throws Exception {
    String output =
        runImage("server", "JDK_JAVA_OPTIONS", "-XX:MaxRAM=1g -XX:InitialRAMPercentage=25");
    assertEquals(Long.toString(256L << 20), flag(output, "InitialHeapSize"));
  }

  @ParameterizedTest
  @CsvSource({
    "server, JAVA_TOOL_OPTIONS",
    "server, JDK_JAVA_OPTIONS",
    "server, _JAVA_OPTIONS",
    "services, JAVA_TOOL_OPTIONS"
  })
  void imageStartsWithoutSharing(String command, String variable) throws Exception {
    assertEquals("", flag(runImage(command, variable, "-Xshare:off"), "AOTCache"));
  }

  @Test
  void optionsOfAMountedFileWin() throws Exception {
    Files.writeString(
        image.resolve("options"),
        "-XX:MaxRAMPercentage=40 -Xshare:off\n",
        StandardOpenOption.APPEND);
    // The entry point looks into a file only if its name has no space.
    image = Files.move(image, directory.resolve("image"));
    assertEquals("40.000000", flag(runImage("server", "JAVA_OPTS", ""), "MaxRAMPercentage"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "JAVA_OPTS"})
  void usersOptionsWinInTheArchive(String variable) throws Exception {
    Path home = directory.resolve("my muster");
    Path launcher = Launchers.install(home);
    writeProbe(Files.createDirectory(home.resolve("lib")));
    String output =
        Launchers.run(launcher, Map.of(variable, PRINT + "-Xshare:off -Xms64m"), "server");
    assertEquals(Long.toString(64L << 20), flag(output, "InitialHeapSize"));
    assertEquals("1", flag(output, "GCTimeRatio"));
  }

  private String runImage(String command, String variable, String options) throws Exception {
    return Launchers.run(image.resolve("muster"), Map.of(variable, PRINT + options), command);
  }

  private static String flag(String output, String name) {
    Matcher line = Pattern.compile(" " + name + " += (.*?) *\\{").matcher(output);
    assertTrue(line.find(), output);
    return line.group(1);
  }

  private static void writeProbe(Path folder) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Probe.class.getName());
    String entry = Probe.class.getName().replace('.', '/') + ".class";
    try (InputStream probe = Probe.class.getResourceAsStream("/" + entry);
        var jar =
            new JarOutputStream(
                Files.newOutputStream(folder.resolve("quarkus-run.jar")), manifest)) {
      jar.putNextEntry(new JarEntry(entry));
      probe.transferTo(jar);
    }
  }
}
