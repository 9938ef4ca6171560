package dev.muster.bridge.engine;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.muster.discovery.instance.AgentOptions;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a bridge connects, without the credential. Unused text fields are empty.
 *
 * @param url the registry's base URL, without a final slash
 * @param services names as Muster lists them, in which {@code *} matches any text
 * @param retainSeconds how long copies stay when the two sides cannot reach each other
 * @param datacenter Consul's datacenter
 * @param remoteNamespace the id of Nacos's namespace
 * @param group the only Nacos group to copy
 * @param config how configuration is followed, or null if it is not
 */
public record BridgeSettings(
    Type type,
    String url,
    Direction direction,
    List<String> services,
    int retainSeconds,
    String datacenter,
    String remoteNamespace,
    String group,
    @Nullable ConfigSettings config) {
  public static final int RETAIN_SECONDS_DEFAULT = 300;

  /**
   * The kind of server at the other end. Each type has a package with its clients, which a {@code
   * ClientFactory} bean creates. The rest of the bridge code treats all types alike.
   */
  public enum Type {
    CONSUL("Consul"),
    EUREKA("Eureka"),
    NACOS("Nacos");

    private final String product;

    Type(String product) {
      this.product = product;
    }

    public String product() {
      return product;
    }

    /** Returns the settings that this type accepts in addition to those of every type. */
    public Set<String> extraSettings() {
      return switch (this) {
        case CONSUL -> Set.of("datacenter", "config");
        case EUREKA -> Set.of();
        case NACOS -> Set.of("remoteNamespace", "group", "config");
      };
    }

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The direction in which instances are copied, as seen from Muster. */
  public enum Direction {
    BOTH,
    IMPORT,
    EXPORT;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public BridgeSettings {
    services = List.copyOf(services);
  }

  /** Returns the default settings: all services, in both directions. */
  public static BridgeSettings of(Type type, String url) {
    return new BridgeSettings(
        type, url, Direction.BOTH, List.of("*"), RETAIN_SECONDS_DEFAULT, "", "", "", null);
  }

  public boolean imports() {
    return direction != Direction.EXPORT;
  }

  public boolean exports() {
    return direction != Direction.IMPORT;
  }

  /** Returns whether the bridge copies a service. Case is ignored, as Eureka changes it. */
  public boolean selects(String service) {
    String name = service.toLowerCase(Locale.ROOT);
    return !service.equals(AgentOptions.NODES_SERVICE)
        && (group.isEmpty() || group.equals(groupOf(service)))
        && services.stream().anyMatch(glob -> matches(glob.toLowerCase(Locale.ROOT), name));
  }

  /** Returns whether both settings refer to the same part of a registry, at the same URL. */
  public boolean hasSameRemote(BridgeSettings other) {
    return type == other.type
        && url.equals(other.url)
        && datacenter.equals(other.datacenter)
        && remoteNamespace.equals(other.remoteNamespace);
  }

  private static String groupOf(String service) {
    int end = service.indexOf("@@");
    return end < 0 ? "DEFAULT_GROUP" : service.substring(0, end);
  }

  /** Matches without backtracking, so that no pattern is slow. */
  private static boolean matches(String glob, String name) {
    String[] parts = glob.split("\\*", -1);
    if (parts.length == 1 || !name.startsWith(parts[0])) {
      return glob.equals(name);
    }
    int from = parts[0].length();
    for (int i = 1; i < parts.length - 1; i++) {
      int found = name.indexOf(parts[i], from);
      if (found < 0) {
        return false;
      }
      from = found + parts[i].length();
    }
    return name.substring(from).endsWith(parts[parts.length - 1]);
  }
}
