package dev.muster.cli.run;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.client.internal.agent.Agent;
import dev.muster.config.effective.merge.ReferenceResolver;
import dev.muster.error.MusterException;
import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.Property;
import dev.muster.format.edit.EnvText;
import dev.muster.format.parse.EnvExpansion;
import dev.muster.format.parse.EnvFile;
import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns a configuration into variables. The real environment wins over the env files, and those win
 * over the layers, also in references. Only the links that Kubernetes adds for Services come last.
 */
final class RunVariables {
  /** Linux's limit on a variable, including its name. */
  private static final int VARIABLE_BYTES_MAX = (128 << 10) - 1;

  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  private final RunOptions options;
  private final ConnectionOptions environment;
  private final SortedMap<String, RunValues.Key> keys = new TreeMap<>();

  private RunVariables(RunOptions options, ConnectionOptions environment) {
    this.options = options;
    this.environment = environment;
  }

  /** Never fails: the result names the problem of a configuration that no program can get. */
  static RunValues of(Agent.Effective version, RunOptions options, ConnectionOptions environment) {
    EffectiveResponse response = EffectiveResponse.of(version);
    Map<String, Long> revisions = response.revisions();
    if (options.files.hasLayers()) {
      revisions.keySet().removeAll(response.layerRevisions().keySet());
    }
    String problem;
    try {
      var reader = new RunVariables(options, environment);
      return new RunValues(version, response, revisions, reader.read(response), reader.keys, null);
    } catch (MusterException e) {
      problem = e.detail();
    } catch (CliException e) {
      problem = String.valueOf(e.getMessage());
    }
    return new RunValues(version, response, revisions, Map.of(), new TreeMap<>(), problem);
  }

  /** Collects the keys, and returns the variables that they add to the real environment. */
  private Map<String, String> read(EffectiveResponse response) {
    response.envFiles().forEach(this::addEnvFile);
    if (!options.files.hasLayers()) {
      addLayers(response);
    }
    requireNoReservedName();

    Map<String, String> variables = new TreeMap<>();
    keys.forEach((name, key) -> {
      if (!key.isOverridden()) {
        requirePassable(name, key.value());
        variables.put(name, key.value());
      }
    });
    return variables;
  }

  private void addEnvFile(JsonNode layer) {
    String item = layer.path("item").asText();
    boolean isSecret = layer.path("secret").asBoolean();
    var expansion = EnvExpansion.of(name -> referenced(name).or(() -> serviceLink(name)));
    try {
      byte[] text = layer.path("envText").asText().getBytes(StandardCharsets.UTF_8);
      for (EnvFile.Assignment each : EnvFile.parse(text).assignments()) {
        String name = each.name();
        keys.put(
            name,
            new RunValues.Key(
                name, expansion.valueOf(each), item, isSecret, inherited(name).isPresent()));
        if (expansion.hasUnsetReference() && inherited(name).isEmpty()) {
          // The variable is not named, because it may be the rest of a password.
          throw new CliException(
              ("%s, line %d: The value of %s refers to a variable that is not set. Write $$ for a"
                      + " dollar sign, or give a default as in ${NAME:-default}.")
                  .formatted(item, each.line(), name));
        }
      }
    } catch (FormatException e) {
      Problem problem = e.problems().get(0);
      throw new CliException("%s, line %d: %s".formatted(item, problem.line(), problem.message()));
    }
  }

  private void addLayers(EffectiveResponse response) {
    SortedMap<String, Property> written = response.written();
    // Checks the names. Reserved ones are checked later, together with those of the env files.
    EnvText.variables(
        written, options.reader.envPrefix, name -> true, reason -> new CliException(reason + "."));

    SortedMap<String, Property> used = new TreeMap<>(written);
    used.keySet()
        .removeIf(key -> inherited(variable(key)).isPresent() || keys.containsKey(variable(key)));
    var resolved =
        ReferenceResolver.resolveAll(
            used,
            key ->
                Stream.of(
                        written.containsKey(key) ? variable(key) : key, key, EnvText.variable(key))
                    .flatMap(name -> referenced(name).stream())
                    .findFirst()
                    .or(() ->
                        written.containsKey(key)
                            ? Optional.empty()
                            : serviceLink(EnvText.variable(key))),
            (key, reference) -> {
              throw new CliException(response.describeUnresolved(key, reference));
            });
    response
        .byKey(property -> key(property, resolved))
        .forEach((name, key) -> keys.putIfAbsent(variable(name), key));
  }

  private static RunValues.Key key(JsonNode property, Map<String, Property> resolved) {
    String name = property.path("key").asText();
    Property used = resolved.get(name);
    return new RunValues.Key(
        name,
        used == null ? property.path("value").asText() : used.value(),
        property.path("item").asText(),
        property.path("secret").asBoolean(),
        used == null);
  }

  private String variable(String key) {
    return options.reader.envPrefix + EnvText.variable(key);
  }

  private Optional<String> inherited(String name) {
    return environment
        .variable(name)
        .or(() -> environment.variable(canonical(name)))
        .filter(value -> options.passesOn(name) && serviceLink(name).isEmpty());
  }

  /**
   * Returns a variable's value if it is the link that Kubernetes sets for a Service, such as {@code
   * REDIS_PORT=tcp://10.0.0.11:6379}. Nobody has chosen that value, so it overrides no key.
   */
  private Optional<String> serviceLink(String name) {
    if (!name.endsWith("_PORT")) {
      return Optional.empty();
    }
    String service = name.substring(0, name.length() - "_PORT".length());
    String host = environment.variable(service + "_SERVICE_HOST").orElse("");
    String port = environment.variable(service + "_SERVICE_PORT").orElse("");
    String authority = (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    return environment
        .variable(name)
        .filter(value -> value.matches("(tcp|udp|sctp)://" + Pattern.quote(authority)));
  }

  /**
   * Looks up a variable for a reference. The wrapper's own are left out, because they hold
   * credentials.
   */
  private Optional<String> referenced(String name) {
    return inherited(name)
        .filter(value -> !EnvText.variable(name).startsWith("MUSTER_"))
        .or(() -> Optional.ofNullable(keys.get(name)).map(RunValues.Key::value));
  }

  /** Windows ignores the case of a variable's name. */
  private static String canonical(String name) {
    return IS_WINDOWS ? name.toUpperCase(Locale.ROOT) : name;
  }

  /** A reserved name is an error even if it is overridden, so that all hosts agree. */
  private void requireNoReservedName() {
    SortedMap<String, RunValues.Key> reserved = new TreeMap<>(keys);
    reserved
        .keySet()
        .removeIf(name ->
            !EnvText.isReserved(canonical(name)) || options.allowedVariables.contains(name));
    if (!reserved.isEmpty()) {
      String item = reserved.values().iterator().next().item();
      throw new CliException(
          "%s would set the reserved variable %s. Pass --allow-env %s%s."
              .formatted(
                  item,
                  reserved.firstKey(),
                  String.join(",", reserved.keySet()),
                  options.envFiles.contains(item) ? "" : ", rename the key, or set --env-prefix"));
    }
  }

  private static void requirePassable(String name, String value) {
    // The JDK would replace the characters that the locale's charset lacks. Windows uses UTF-16.
    Charset charset =
        IS_WINDOWS
            ? StandardCharsets.UTF_8
            : Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    if (!charset.newEncoder().canEncode(name + value)) {
      throw new CliException(
          name + " has characters that " + charset + " lacks. Set LC_ALL=C.UTF-8.");
    }
    if (value.indexOf(0) >= 0) {
      throw new CliException(name + " contains a NUL character.");
    }
    if ((name + "=" + value).getBytes(charset).length > VARIABLE_BYTES_MAX) {
      throw new CliException(
          name + " exceeds a variable's limit of 128 KiB. Keep it in a file with --item or --as.");
    }
  }
}
