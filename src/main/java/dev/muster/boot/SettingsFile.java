package dev.muster.boot;

import dev.muster.file.TextFiles;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.eclipse.microprofile.config.spi.ConfigSourceProvider;

/**
 * Reads {@code config/application.properties}. Quarkus silently misses settings after a byte order
 * mark or a lone carriage return, and replaces the bytes that are not UTF-8.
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
      if (!Files.isRegularFile(file)) {
        return List.of();
      }
      Properties settings = new Properties();
      byte[] utf8 = TextFiles.toPlainUtf8(Files.readAllBytes(file));
      settings.load(new StringReader(new String(utf8, StandardCharsets.UTF_8)));
      // A comment may have any charset.
      for (String name : settings.stringPropertyNames()) {
        if (settings.getProperty(name, "").contains("\uFFFD")) {
          throw StartFailures.invalidConfiguration(
              "The value of %s in %s is not valid UTF-8. Save the file as UTF-8."
                  .formatted(name, file));
        }
      }
      return List.of(new PropertiesConfigSource(settings, file.toString(), ORDINAL));
    } catch (IOException e) {
      throw StartFailures.invalidConfiguration("Cannot read " + file + ": " + e);
    }
  }
}
