package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import dev.muster.format.edit.EnvText;
import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One version of a configuration, as a program's environment variables.
 *
 * @param variables those that Muster adds to the real environment
 * @param keys the state of each key in the configuration
 * @param problem why no program can get this version, in which case it has no variables or keys
 */
record RunValues(
    EffectiveResponse response,
    Map<String, String> variables,
    SortedMap<String, Key> keys,
    @Nullable String problem) {
  /** Linux's limit on a variable, including its name. */
  private static final int VARIABLE_BYTES_MAX = (128 << 10) - 1;

  /**
   * A key's value and origin.
   *
   * @param isOverridden whether the real environment has its variable, so that the value is unused
   */
  record Key(String value, String item, boolean isSecret, boolean isOverridden) {}

  static RunValues of(EffectiveResponse response, String prefix, ConnectionOptions environment) {
    SortedMap<String, Property> written = response.written();
    Function<String, Optional<String>> override =
        key ->
            written.containsKey(key)
                ? environment.referencedVariable(prefix + EnvText.variable(key))
                : Optional.empty();
    try {
      // A reserved name is an error even if it is overridden.
      EnvText.variables(written, prefix, RunValues::refusal);
      SortedMap<String, Property> used = new TreeMap<>(written);
      used.keySet()
          .removeIf(key -> environment.variable(prefix + EnvText.variable(key)).isPresent());
      var resolved =
          ReferenceResolver.resolveAll(
              used, key -> override.apply(key).or(() -> environment.referencedVariable(key)));
      Map<String, String> variables = EnvText.variables(resolved, prefix, RunValues::refusal);
      variables.forEach(RunValues::requirePassable);
      return new RunValues(
          response, variables, response.byKey(property -> key(property, resolved)), null);
    } catch (MusterException e) {
      return new RunValues(response, Map.of(), new TreeMap<>(), e.detail());
    } catch (CliException e) {
      return new RunValues(response, Map.of(), new TreeMap<>(), e.getMessage());
    }
  }

  private static CliException refusal(String reason) {
    return new CliException(reason + ".");
  }

  private static Key key(JsonNode property, Map<String, Property> resolved) {
    Property used = resolved.get(property.path("key").asText());
    return new Key(
        used == null ? property.path("value").asText() : used.value(),
        property.path("item").asText(),
        property.path("secret").asBoolean(),
        used == null);
  }

  private static void requirePassable(String name, String value) {
    // The JDK would replace the characters that the locale's charset lacks. Windows uses UTF-16.
    Charset charset =
        File.separatorChar == '\\'
            ? StandardCharsets.UTF_8
            : Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    if (!charset.newEncoder().canEncode(value)) {
      throw new CliException(
          name + " has characters that " + charset + " lacks. Set LC_ALL=C.UTF-8.");
    }
    if ((name + "=" + value).getBytes(charset).length > VARIABLE_BYTES_MAX) {
      throw new CliException(
          name + " exceeds a variable's limit of 128 KiB. Write it to a file with muster sync.");
    }
  }

  boolean hasVariablesOf(@Nullable RunValues other) {
    return other != null
        && problem == null
        && other.problem == null
        && variables.equals(other.variables);
  }

  /** Returns the items with another revision than in an earlier version. */
  List<String> itemsChangedSince(RunValues earlier) {
    Map<String, Long> before =
        response.cluster().equals(earlier.response.cluster())
            ? earlier.response.revisions()
            : Map.of();
    return response.revisions().entrySet().stream()
        .filter(item -> !item.getValue().equals(before.get(item.getKey())))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns whether a value of an earlier version is now missing or empty. A list may shrink. */
  boolean losesKeysOf(RunValues earlier) {
    return problem == null
        && earlier.keys.entrySet().stream()
            .filter(each -> !each.getValue().isOverridden && !each.getValue().value.isEmpty())
            .map(Map.Entry::getKey)
            .anyMatch(
                name -> {
                  Key key = keys.get(name);
                  return key == null ? !name.matches(".*\\[[1-9]\\d*].*") : key.value.isEmpty();
                });
  }
}
