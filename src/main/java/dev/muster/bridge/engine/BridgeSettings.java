package dev.muster.bridge.engine;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.muster.config.secret.CredentialScope;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.format.Wildcards;
import dev.muster.outbound.HttpUrl;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a bridge, without its credential. A text setting that is not set is empty.
 *
 * @param url the base URLs of the registry's servers, without trailing slashes and separated by
 *     commas. It is empty for the Kubernetes cluster in which Muster runs.
 * @param services the services to copy, named as Muster lists them. {@code *} matches any text.
 * @param retainSeconds how long copies are kept while the two sides cannot reach each other, or
 *     {@link #RETAIN_UNLIMITED}
 * @param datacenter the Consul datacenter, or empty for that of the agent
 * @param remoteNamespace the namespace in Nacos, Kubernetes or the other Muster cluster. If it is
 *     empty, Nacos uses {@code public}, and Muster the bridge's own namespace.
 * @param group the only Nacos group to copy, or empty for all groups
 * @param config the configuration to follow, or null to follow none
 * @param caCertificate the PEM certificates to trust instead of the JVM's
 * @param kubernetes the settings of the type {@code kubernetes}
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
    @Nullable ConfigSettings config,
    String caCertificate,
    KubernetesSettings kubernetes) {
  public static final int RETAIN_UNLIMITED = 0;
  public static final int RETAIN_SECONDS_DEFAULT = 300;
  public static final int RETAIN_SECONDS_MAX = 86_400;

  /**
   * The kind of server at the other end. Each type has a package with its clients, which a {@code
   * ClientFactory} bean creates. The rest of the bridge code treats all types alike.
   */
  public enum Type {
    CONSUL("Consul"),
    EUREKA("Eureka"),
    NACOS("Nacos"),
    MUSTER("Muster"),
    KUBERNETES("Kubernetes");

    private final String product;

    Type(String product) {
      this.product = product;
    }

    public String product() {
      return product;
    }

    /**
     * Returns whether such a bridge is meant to stay. The others serve a migration, at whose end
     * the registry is switched off together with the instances that it still lists.
     */
    boolean isPermanent() {
      return this == MUSTER || this == KUBERNETES;
    }

    public int defaultRetainSeconds() {
      return isPermanent() ? RETAIN_UNLIMITED : RETAIN_SECONDS_DEFAULT;
    }

    /** Returns the settings that this type accepts in addition to those of every type. */
    public Set<String> extraSettings() {
      return switch (this) {
        case CONSUL -> Set.of("datacenter", "config");
        case EUREKA -> Set.of();
        case NACOS -> Set.of("remoteNamespace", "group", "config");
        case MUSTER -> Set.of("remoteNamespace", "config");
        case KUBERNETES -> Set.of("remoteNamespace");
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
    url = String.join(",", HttpUrl.split(url));
    services = List.copyOf(services);
    // Stored JSON may omit these.
    caCertificate = Objects.requireNonNullElse(caCertificate, "");
    kubernetes = Objects.requireNonNullElse(kubernetes, KubernetesSettings.NONE);
  }

  /** Returns the default settings, which copy all services in both directions. */
  public static BridgeSettings of(Type type, String url) {
    return new BridgeSettings(
        type,
        url,
        Direction.BOTH,
        List.of("*"),
        type.defaultRetainSeconds(),
        "",
        "",
        "",
        null,
        "",
        KubernetesSettings.NONE);
  }

  /** Returns the settings with the defaults that depend on the bridge's namespace. */
  public BridgeSettings inNamespace(String namespace) {
    return type == Type.MUSTER && remoteNamespace.isEmpty()
        ? new BridgeSettings(
            type,
            url,
            direction,
            services,
            retainSeconds,
            datacenter,
            namespace,
            group,
            config,
            caCertificate,
            kubernetes)
        : this;
  }

  /**
   * Returns how long the other side keeps the exported copies without hearing from the bridge. That
   * is always limited, because the other side has no bridge that an operator could delete.
   */
  public int exportRetainSeconds() {
    return retainSeconds == RETAIN_UNLIMITED ? RETAIN_SECONDS_MAX : retainSeconds;
  }

  /** Returns whether the bridge follows another region's roles, tokens and credentials. */
  public boolean followsAccess() {
    return config != null && config.followsAccess();
  }

  public BridgeSettings withConfig(ConfigSettings other) {
    return new BridgeSettings(
        type,
        url,
        direction,
        services,
        retainSeconds,
        datacenter,
        remoteNamespace,
        group,
        other,
        caCertificate,
        kubernetes);
  }

  public List<String> urls() {
    return url.isEmpty() ? List.of() : HttpUrl.split(url);
  }

  public boolean imports() {
    return direction != Direction.EXPORT;
  }

  public boolean exports() {
    return direction != Direction.IMPORT;
  }

  /**
   * Returns whether the bridge copies a service. The patterns ignore case, because Eureka changes
   * the case of names. The internal service that stores Consul's nodes is never copied.
   */
  public boolean selects(String service) {
    return !service.equals(AgentOptions.NODES_SERVICE)
        && (group.isEmpty() || group.equals(groupOf(service)))
        && matchesServices(service);
  }

  /** Also accepts a pattern, which matches only if all the names that it stands for do. */
  private boolean matchesServices(String service) {
    String name = service.toLowerCase(Locale.ROOT);
    return services.stream()
        .anyMatch(glob -> Wildcards.matches(glob.toLowerCase(Locale.ROOT), name));
  }

  /**
   * Compares these stored settings with new ones, and allows the changes that reach nothing new.
   */
  CredentialScope credentialScope(BridgeSettings next) {
    return CredentialScope.compare(this, next)
        .allow(
            "retainSeconds",
            "config.intervalSeconds",
            "config.rollout",
            "config.labels",
            "config.overtaking")
        .allowIf("config.access", !next.followsAccess())
        .allowIf("url", !next.url.isEmpty() && urls().containsAll(next.urls()))
        .allowIf("direction", direction == Direction.BOTH)
        .allowIf("services", next.services.stream().allMatch(this::matchesServices))
        .allowIf("group", group.isEmpty())
        .allowIf("config", next.config == null)
        .allowIf(
            "config.prefixes", config != null && next.config != null && config.covers(next.config))
        .allowIf("kubernetes.labelSelector", kubernetes.labelSelector().isBlank())
        .allowIf(
            "kubernetes.applications",
            next.kubernetes.applications().stream().allMatch(kubernetes::fills))
        .allowIf("kubernetes.configMaps", !next.kubernetes.configMaps())
        .allowIf("kubernetes.secrets", !next.kubernetes.secrets());
  }

  /**
   * Returns whether both settings address the same instances: the same type, a common URL, and the
   * same datacenter or remote namespace.
   */
  public boolean hasSameRemote(BridgeSettings other) {
    return type == other.type
        && (url.equals(other.url) || !Collections.disjoint(urls(), other.urls()))
        && datacenter.equals(other.datacenter)
        && remoteNamespace.equals(other.remoteNamespace);
  }

  /**
   * Returns the Nacos group of a service, whose name is {@code group@@name} outside the default
   * group.
   */
  private static String groupOf(String service) {
    int end = service.indexOf("@@");
    return end < 0 ? "DEFAULT_GROUP" : service.substring(0, end);
  }
}
