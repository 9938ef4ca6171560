package dev.muster.client.internal.framework;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the JVM for the temporary server of an application's tests. The application may run on an
 * older Java than the server needs.
 */
public final class ServerJvm {
  private static final int REQUIRED_VERSION = 25;

  /** On macOS, a JVM's home is this folder of its installation. */
  private static final Path BUNDLED_HOME = Path.of("Contents", "Home");

  private final Path ownHome;
  private final @Nullable String javaHomeVariable;

  ServerJvm(Path ownHome, @Nullable String javaHomeVariable) {
    this.ownHome = ownHome;
    this.javaHomeVariable = javaHomeVariable;
  }

  public static ServerJvm ofThisMachine() {
    return new ServerJvm(Path.of(System.getProperty("java.home")), System.getenv("JAVA_HOME"));
  }

  /**
   * Returns the home of the first JVM that is new enough: the application's own, that of {@code
   * JAVA_HOME}, or one that is installed beside the application's.
   */
  public Optional<Path> home() throws IOException {
    if (isNewEnough(ownHome)) {
      return Optional.of(ownHome);
    }
    List<Path> candidates = new ArrayList<>();
    if (javaHomeVariable != null) {
      candidates.add(Path.of(javaHomeVariable));
    }
    try (Stream<Path> installed = Files.list(installations())) {
      installed.sorted().map(this::homeOf).forEach(candidates::add);
    }
    return candidates.stream().filter(ServerJvm::isNewEnough).findFirst();
  }

  /** Returns the {@code java} command of {@link #home}, or fails with a message for the user. */
  public String command() throws IOException {
    Optional<Path> home = home();
    if (home.isEmpty()) {
      throw new IOException(
          "The Muster server needs Java %d or newer. Install it in %s, or set JAVA_HOME to it."
              .formatted(REQUIRED_VERSION, installations()));
    }
    return home.get().resolve("bin/java").toString();
  }

  /** Returns the folder that contains the application's JVM, such as /usr/lib/jvm. */
  private Path installations() {
    return ownHome.resolve(ownHome.endsWith(BUNDLED_HOME) ? "../../.." : "..").normalize();
  }

  private Path homeOf(Path installation) {
    return ownHome.endsWith(BUNDLED_HOME) ? installation.resolve(BUNDLED_HOME) : installation;
  }

  private static boolean isNewEnough(Path home) {
    Properties release = new Properties();
    try (InputStream file = Files.newInputStream(home.resolve("release"))) {
      release.load(file);
      String version = release.getProperty("JAVA_VERSION", "").replace("\"", "");
      return Runtime.Version.parse(version).feature() >= REQUIRED_VERSION;
    } catch (IOException | IllegalArgumentException noModernJvm) {
      return false;
    }
  }
}
