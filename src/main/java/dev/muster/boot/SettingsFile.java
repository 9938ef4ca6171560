package dev.muster.boot;

import dev.muster.file.TextFiles;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.eclipse.microprofile.config.spi.ConfigSourceProvider;

/**
 * Reads {@code config/application.properties} if it has a byte order mark. Quarkus silently misses
 * the first setting of such a file in UTF-8, and every setting in UTF-16.
 */
public final class SettingsFile implements ConfigSourceProvider {
  /** The ordinal that Quarkus gives this file. */
  private static final int ORDINAL = 260;

  @Override
  public Iterable<ConfigSource> getConfigSources(ClassLoader loader) {
    return sources(Path.of("config", "application.properties"));
  }

  static List<ConfigSource> sources(Path file) {
    try {
      if (!Files.isRegularFile(file) || !TextFiles.hasByteOrderMark(Files.readAllBytes(file))) {
        return List.of();
      }
      Properties settings = new Properties();
      settings.load(new StringReader(TextFiles.read(file)));
      return List.of(new PropertiesConfigSource(settings, file.toString(), ORDINAL));
    } catch (IOException e) {
      throw StartFailures.invalidConfiguration("Cannot read " + file + ": " + e);
    }
  }
}
