package dev.muster.bridge.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.parse.Activation;
import dev.muster.error.MusterException;
import dev.muster.format.Property;
import dev.muster.format.edit.EnvText;
import dev.muster.format.edit.PropertyForm;
import dev.muster.store.hash.Sha256;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A ConfigMap or Secret that asks for an application's configuration.
 *
 * @param profiles the profiles, separated by commas
 * @param key the key to fill, whose extension selects the format
 * @param envPrefix the start of each variable's name in a {@code .env} file
 * @param bridge the bridge that has filled the object, or empty if none has
 * @param cluster identifies that bridge's cluster. It is empty if version 0.3.0 has filled the
 *     object.
 * @param checksum the SHA-256 of the key's value, or empty if the object's annotation has another
 */
record ConfigObject(
    Kind kind,
    String name,
    String uid,
    String resourceVersion,
    String application,
    String profiles,
    String key,
    String envPrefix,
    String bridge,
    String cluster,
    String checksum) {
  static final String APPLICATION = "muster.dev/application";
  static final String PROFILES = "muster.dev/profiles";
  static final String KEY = "muster.dev/key";
  static final String ENV_PREFIX = "muster.dev/env-prefix";
  static final String BRIDGE = "muster.dev/bridge";
  static final String CLUSTER = "muster.dev/cluster";
  static final String CHECKSUM = "muster.dev/checksum";

  /**
   * The API server parses a patch as YAML, which rejects or folds these unless they are escaped.
   */
  private static final Pattern ALTERED_BY_YAML =
      Pattern.compile("[\\x7f-\\x9f\\x{2028}\\x{2029}\\x{feff}\\x{fffe}\\x{ffff}]");

  enum Kind {
    CONFIG_MAP("ConfigMap", "configmaps"),
    SECRET("Secret", "secrets");

    final String text;
    final String resource;

    Kind(String text, String resource) {
      this.text = text;
      this.resource = resource;
    }
  }

  static ConfigObject read(Kind kind, JsonNode object) {
    JsonNode metadata = object.path("metadata");
    JsonNode annotations = metadata.path("annotations");
    String key = annotations.path(KEY).asText(PropertyForm.PROPERTIES.fileName());
    JsonNode value = object.path("data").path(key);
    String checksum =
        Sha256.hex(
            kind == Kind.SECRET
                ? Base64.getDecoder().decode(value.asText())
                : value.asText().getBytes(UTF_8));
    return new ConfigObject(
        kind,
        metadata.path("name").asText(),
        metadata.path("uid").asText(),
        metadata.path("resourceVersion").asText(),
        metadata.path("labels").path(APPLICATION).asText(),
        annotations.path(PROFILES).asText(),
        key,
        annotations.path(ENV_PREFIX).asText(),
        annotations.path(BRIDGE).asText(),
        annotations.path(CLUSTER).asText(),
        value.isTextual() && checksum.equals(annotations.path(CHECKSUM).asText()) ? checksum : "");
  }

  /** Returns the format that the key's extension names. Fails if it names none. */
  PropertyForm form() {
    return switch (key.substring(key.lastIndexOf('.') + 1)) {
      case "properties" -> PropertyForm.PROPERTIES;
      case "yaml", "yml" -> PropertyForm.YAML;
      case "json" -> PropertyForm.TYPED;
      case "env" -> PropertyForm.ENV;
      default ->
          throw MusterException.invalidField(
              KEY, "must end with .properties, .yaml, .yml, .json or .env");
    };
  }

  /**
   * Returns the key's content. The error for a {@code .env} file names no property, because the
   * bridge's status is shown to callers who may not read items.
   */
  byte[] content(SortedMap<String, Property> properties) {
    EnvText.requirePrefix(envPrefix, rule -> MusterException.invalidField(ENV_PREFIX, rule));
    try {
      return form().write(properties, envPrefix);
    } catch (MusterException refused) {
      if (form() != PropertyForm.ENV) {
        throw refused;
      }
      throw MusterException.field(
          KEY,
          "A property cannot be a variable. Read the configuration with as=env to see which. For a reserved name, set the annotation %s."
              .formatted(ENV_PREFIX));
    }
  }

  /** Describes the application as a client that runs on Kubernetes. Fails if a name is invalid. */
  ClientSpec client(String namespace) {
    List<String> names =
        Stream.of(profiles.split(","))
            .map(String::strip)
            .filter(each -> !each.isEmpty())
            .distinct()
            .toList();
    if (names.size() > EffectiveLimits.PROFILES_MAX
        || !names.stream().allMatch(ClientSpec::isProfile)) {
      throw MusterException.invalidField(
          PROFILES,
          "must be up to %d comma-separated names, each %s"
              .formatted(EffectiveLimits.PROFILES_MAX, ClientSpec.PROFILE_RULE));
    }
    if (application.isEmpty()) {
      throw MusterException.invalidField(APPLICATION, "must name an application");
    }
    return ClientSpec.of(namespace, application, names)
        .withLabels(new TreeMap<>(Map.of(Activation.PLATFORM_LABEL, "kubernetes")));
  }

  /**
   * Returns the body of a server-side apply that sets the key and Muster's annotations. The API
   * server rejects it if the object has changed or is gone, and removes a key that Muster has set
   * before.
   */
  String patch(Ownership.Writer writer, byte[] content) {
    ObjectNode patch =
        JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", kind.text);
    patch
        .putObject("metadata")
        .put("name", name)
        .put("uid", uid)
        .put("resourceVersion", resourceVersion)
        .putObject("annotations")
        .put(BRIDGE, writer.bridge())
        .put(CLUSTER, writer.cluster())
        .put(CHECKSUM, Sha256.hex(content));
    patch
        .putObject("data")
        .put(
            key,
            kind == Kind.SECRET
                ? Base64.getEncoder().encodeToString(content)
                : new String(content, UTF_8));
    return ALTERED_BY_YAML
        .matcher(patch.toString())
        .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
  }

  long heapBytes() {
    return 1_024L
        + profiles.length()
        + key.length()
        + envPrefix.length()
        + bridge.length()
        + cluster.length();
  }
}
