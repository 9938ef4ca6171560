package dev.muster.client.internal.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerJvmTest {
  @TempDir Path directory;

  private Path install(String home, String version) throws IOException {
    Path path = Files.createDirectories(directory.resolve(home));
    Files.writeString(path.resolve("release"), "JAVA_VERSION=\"" + version + "\"\r\n");
    return path;
  }

  @Test
  void prefersTheApplicationsJvm() throws IOException {
    Path other = install("jvm/a", "26");
    Path own = install("jvm/b", "25.0.3");
    assertEquals(Optional.of(own), new ServerJvm(own, other.toString()).home());
  }

  @Test
  void usesJavaHomeForAnOlderApplication() throws IOException {
    Path own = install("jvm/a", "17.0.9");
    install("jvm/b", "25");
    Path named = install("elsewhere", "25.0.3");
    assertEquals(Optional.of(named), new ServerJvm(own, named.toString()).home());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/Contents/Home"})
  void findsAJvmBesideTheApplications(String home) throws IOException {
    Path own = install("jvm/a" + home, "21.0.1");
    install("jvm/b" + home, "1.8.0_402");
    Files.writeString(directory.resolve("jvm/c.jinfo"), "");
    Path newer = install("jvm/d" + home, "25.0.3");
    assertEquals(
        newer.resolve("bin/java").toString(), new ServerJvm(own, own.toString()).command());
  }

  @Test
  void saysWhereToInstallAMissingJvm() throws IOException {
    ServerJvm jvm = new ServerJvm(install("jvm/a", "24.0.2"), null);
    String message = assertThrows(IOException.class, jvm::command).getMessage();
    assertTrue(message.contains("Java 25") && message.contains(directory + "/jvm,"), message);
  }
}
