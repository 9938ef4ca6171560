package dev.muster.config.change.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import dev.muster.format.Format;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Reads a file with each of the libraries that applications use for its format. */
final class RealLoaders {
  /** It does not tell an empty value from a missing one, so its empty values are left out. */
  static final String SMALLRYE = "SmallRye Config";

  /** What one library is asked for. */
  record Lookup(String loader, String document, String key) {}

  private final Map<Lookup, String> values = new HashMap<>();

  private RealLoaders() {}

  /** Returns all values. Only Spring Boot knows documents, so only it reads a file with several. */
  static Map<Lookup, String> read(SampleFile file, byte[] bytes) {
    String text = new String(bytes, file.charset()).substring(file.hasMark() ? 1 : 0);
    RealLoaders loaders = new RealLoaders();
    try {
      if (file.format() == Format.PROPERTIES) {
        loaders.spring(new PropertiesPropertySourceLoader(), escaped(text));
      } else {
        loaders.spring(new YamlPropertySourceLoader(), text);
      }
      if (file.sections().size() == 1) {
        loaders.others(file.format(), file.sections().get(0).name(), text);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return loaders.values;
  }

  /** Spring Boot's loader takes no charset for properties. */
  private static String escaped(String text) {
    return text.chars()
        .mapToObj(c -> c < 0x80 ? Character.toString(c) : "\\u%04x".formatted(c))
        .collect(Collectors.joining());
  }

  private void spring(PropertySourceLoader loader, String text) throws IOException {
    for (PropertySource<?> source :
        loader.load("file", new ByteArrayResource(text.getBytes(UTF_8)))) {
      String document =
          Objects.toString(source.getProperty("spring.config.activate.on-profile"), "*");
      for (String key : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
        put("Spring Boot", document, key, source.getProperty(key));
      }
    }
  }

  private void others(Format format, String document, String text) throws IOException {
    if (format == Format.YAML) {
      Map<String, String> properties =
          new HashMap<>(new YamlConfigSource("file", text).getProperties());
      properties.remove("hosts"); // SmallRye also joins the elements of a list.
      properties.values().removeIf(String::isEmpty);
      put(SMALLRYE, "", "", "has read the file");
      properties.forEach((key, value) -> put(SMALLRYE, document, key, value));
      return;
    }
    if (format == Format.PROPERTIES) {
      Properties properties = new Properties();
      properties.load(new StringReader(text));
      properties.forEach((key, value) -> put("Properties", document, key.toString(), value));
    }
    ConfigSyntax syntax = format == Format.JSON ? ConfigSyntax.JSON : ConfigSyntax.PROPERTIES;
    ConfigFactory.parseString(text, ConfigParseOptions.defaults().setSyntax(syntax))
        .root()
        .unwrapped()
        .forEach((key, value) -> typesafe(document, key, value));
  }

  private void typesafe(String document, String key, @Nullable Object value) {
    if (value instanceof Map<?, ?> members) {
      members.forEach((name, member) -> typesafe(document, key + "." + name, member));
    } else if (value instanceof List<?> elements) {
      for (int i = 0; i < elements.size(); i++) {
        typesafe(document, key + "[" + i + "]", elements.get(i));
      }
    } else {
      put("Typesafe Config", document, key, value);
    }
  }

  private void put(String loader, String document, String key, @Nullable Object value) {
    values.put(new Lookup(loader, document, key), Objects.toString(value, ""));
  }
}
