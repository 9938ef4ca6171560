package dev.muster.quarkus.registration;

import dev.muster.client.Instance;
import dev.muster.client.Port;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the instance settings that automatic registration and the Stork providers share. */
public class InstanceSettings {
  private static final Pattern NAMED_PORT = Pattern.compile("([^:/]+):(\\d{1,5})(?:/([^:/]+))?");

  private final String owner;
  private final Function<String, Optional<String>> lookup;

  /** Reads settings from {@code lookup} and names {@code owner} in error messages. */
  protected InstanceSettings(String owner, Function<String, Optional<String>> lookup) {
    this.owner = owner;
    this.lookup = lookup;
  }

  /** Returns a setting, treating a blank value as unset. */
  public final Optional<String> get(String name) {
    return lookup.apply(name).filter(value -> !value.isBlank());
  }

  /** Returns an integer setting. */
  public final int number(String name, long defaultValue) {
    try {
      return get(name).map(String::strip).map(Integer::parseInt).orElse((int) defaultValue);
    } catch (NumberFormatException e) {
      throw invalid(name, "must be an integer, not '" + get(name).orElse("") + "'");
    }
  }

  /** Returns the elements of a comma-separated setting. */
  public final List<String> list(String name) {
    return get(name).stream()
        .flatMap(text -> Arrays.stream(text.split(",", -1)))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }

  /** Parses named ports such as {@code grpc:9090/grpc, admin:9091}. */
  public final List<Port> ports() {
    return list("ports").stream().map(this::namedPort).toList();
  }

  private Port namedPort(String text) {
    Matcher port = NAMED_PORT.matcher(text);
    if (!port.matches()) {
      throw invalid("ports", "must be like grpc:9090/grpc or admin:9091, not '" + text + "'");
    }
    String protocol = port.group(3);
    return new Port(
        port.group(1), Integer.parseInt(port.group(2)), protocol == null ? "" : protocol);
  }

  /** Describes the instance. Its default id is stable, so a restart replaces the old entry. */
  public final Instance instance(String address, int port) {
    String defaultId = (address + "-" + port).replaceFirst("^:", "0:").replaceAll("[^\\w.-]", "-");
    Instance instance =
        Instance.of(get("instance-id").orElse(defaultId), address, port)
            .withWeight(number("weight", 1))
            .withZone(get("zone").orElse(""))
            .withRegion(get("region").orElse(""))
            .withVersion(get("version").orElse(""))
            .withTtl(Duration.ofSeconds(number("ttl-seconds", Instance.TTL_SECONDS_DEFAULT)))
            .withGrace(Duration.ofSeconds(number("grace-seconds", Instance.GRACE_AS_TTL)))
            .withTags(list("tags").stream().distinct().toArray(String[]::new));
    for (Port named : ports()) {
      instance = instance.withPort(named.name(), named.number(), named.protocol());
    }
    for (String entry : list("metadata")) {
      String[] pair = entry.split("\\s*=\\s*", 2);
      if (pair.length < 2) {
        throw invalid("metadata", "must be key=value pairs, not '" + entry + "'");
      }
      instance = instance.withMetadata(pair[0], pair[1]);
    }
    return instance;
  }

  protected final IllegalArgumentException invalid(String name, String problem) {
    return new IllegalArgumentException("'" + name + "' of " + owner + " " + problem);
  }
}
