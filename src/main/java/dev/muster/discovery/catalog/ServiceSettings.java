package dev.muster.discovery.catalog;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.NacosMetadata;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.discovery.instance.TextRules;
import dev.muster.format.selector.Selector;
import dev.muster.format.selector.SelectorException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a service. The constructor validates them.
 *
 * @param owner a contact, such as a team; empty if unset
 * @param protectionThreshold the fraction of instances, above 0 and at most 1, that may expire
 *     together before mass-failure protection begins; 1 disables it
 * @param protectionMaxMillis the maximum duration of a protection
 * @param weights override the weights that instances register; the first matching rule applies
 * @param failoverBelow consumers also get other regions' instances while fewer than this many of
 *     this region's are passing; 0 never fails over
 * @param isThresholdExplicit whether an operator has chosen the threshold, which then applies to
 *     any number of failures
 */
public record ServiceSettings(
    String owner,
    String description,
    SortedMap<String, String> metadata,
    double protectionThreshold,
    long protectionMaxMillis,
    List<WeightRule> weights,
    int failoverBelow,
    boolean isThresholdExplicit) {
  public static final int FAILOVER_BELOW_DEFAULT = 1;

  /** The child of a service's node that stores the settings. */
  public static final String NODE = ".service";

  public static final ServiceSettings DEFAULT =
      new ServiceSettings(
          "",
          "",
          Collections.emptySortedMap(),
          DiscoveryLimits.PROTECTION_THRESHOLD_DEFAULT,
          DiscoveryLimits.PROTECTION_MILLIS_DEFAULT,
          List.of(),
          FAILOVER_BELOW_DEFAULT,
          false);

  private static final StoredJson<SettingsDocument> JSON = new StoredJson<>(SettingsDocument.class);
  private static final int CACHE_BYTES_MAX = 1 << 20;

  /** Caches decoded settings by node identity, because every lookup and stream event needs them. */
  private static final Cache<Node, ServiceSettings> PARSED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(CACHE_BYTES_MAX)
          .weigher((Node node, ServiceSettings parsed) -> node.data().length())
          .build();

  public ServiceSettings {
    TextRules.checkPrintable("owner", owner);
    Limits.requireAtMost(
        "service.owner", TextRules.utf8Length(owner), DiscoveryLimits.OWNER_BYTES_MAX, "bytes");
    TextRules.checkPrintable("description", description);
    Limits.requireAtMost(
        "service.description",
        TextRules.utf8Length(description),
        DiscoveryLimits.DESCRIPTION_BYTES_MAX,
        "bytes");
    metadata = TextRules.checkServiceMetadata(metadata);
    if (!(protectionThreshold > 0 && protectionThreshold <= 1)) {
      throw new InvalidInstanceException(
          "protectionThreshold", "must be greater than 0 and at most 1; 1 disables protection");
    }
    Limits.requireBetween(
        "service.protection",
        protectionMaxMillis,
        DiscoveryLimits.PROTECTION_MILLIS_MIN,
        DiscoveryLimits.PROTECTION_MILLIS_MAX,
        "ms");
    Limits.requireAtMost(
        "service.weights", weights.size(), DiscoveryLimits.WEIGHT_RULES_MAX, "rules");
    weights = List.copyOf(weights);
    isThresholdExplicit |= protectionThreshold != DiscoveryLimits.PROTECTION_THRESHOLD_DEFAULT;
  }

  /** Sets the weight of the instances whose {@link InstanceLabels} match a selector. */
  public record WeightRule(Selector where, int weight) {
    public WeightRule {
      Limits.requireBetween("service.weight", weight, 0, DiscoveryLimits.WEIGHT_MAX, "");
    }
  }

  /** The settings that service lists show. An unset value is empty. */
  public record SettingsSummary(String owner, String description) {
    /** Reads the summary from a service's node without decoding the other settings. */
    public static SettingsSummary of(Node service) {
      Node node = service.child(NODE);
      return new SettingsSummary(field(node, "owner"), field(node, "description"));
    }

    private static String field(@Nullable Node node, String name) {
      String value = node == null ? null : StoredJson.findField(node.data(), name, "metadata");
      return value == null ? "" : value;
    }
  }

  public ServiceSettings withWeights(List<WeightRule> rules) {
    return new ServiceSettings(
        owner,
        description,
        metadata,
        protectionThreshold,
        protectionMaxMillis,
        rules,
        failoverBelow,
        isThresholdExplicit);
  }

  /** Returns the weight rules as in "10 for zone=a; 0 for all", or an empty text. */
  public String describeWeights() {
    return weights.stream()
        .map(rule -> rule.weight() + " for " + (rule.where().isAll() ? "all" : rule.where()))
        .collect(Collectors.joining("; "));
  }

  /** Returns the settings of a service's node, or the defaults if it has none. */
  public static ServiceSettings of(@Nullable Node service) {
    return ofNode(node(service));
  }

  /** Returns the settings in a node named {@link #NODE}, or the defaults for null. */
  public static ServiceSettings ofNode(@Nullable Node node) {
    return node == null ? DEFAULT : PARSED.get(node, stored -> decode(stored.data()));
  }

  public static @Nullable Node node(@Nullable Node service) {
    return service == null ? null : service.child(NODE);
  }

  /**
   * Returns an instance's weight after the rules. It is 0 while a flag of Nacos keeps the instance
   * out, so that no rule can return it to traffic.
   */
  public int weight(String id, Instance instance) {
    return isFlagged(instance)
        ? 0
        : Objects.requireNonNullElse(ruleWeight(id, instance), instance.weight());
  }

  /** Returns the weight of the first rule that applies to an instance, or null if none does. */
  @Nullable Integer ruleWeight(String id, Instance instance) {
    if (!weights.isEmpty() && !isFlagged(instance)) {
      InstanceLabels labels = new InstanceLabels(id, instance);
      for (WeightRule rule : weights) {
        if (rule.where().matches(labels)) {
          return rule.weight();
        }
      }
    }
    return null;
  }

  private static boolean isFlagged(Instance instance) {
    return !NacosMetadata.isEnabled(instance) || !NacosMetadata.isHealthy(instance);
  }

  /** The stored fields. Those of the {@link SettingsSummary} come first. */
  record SettingsDocument(
      String owner,
      String description,
      SortedMap<String, String> metadata,
      @Nullable Double protectionThreshold,
      @Nullable Long protectionMaxMillis,
      List<RuleDocument> weights,
      @Nullable Integer failoverBelow,
      @Nullable Boolean explicitThreshold) {}

  record RuleDocument(String where, int weight, @Nullable Boolean versionSpellings) {
    static RuleDocument of(WeightRule rule) {
      return new RuleDocument(
          rule.where.toString(), rule.weight, rule.where.hasVersionSpellings() ? true : null);
    }

    WeightRule toRule() {
      return new WeightRule(
          Selector.parse(where).withVersionSpellings(versionSpellings != null), weight);
    }
  }

  public Bytes encode() {
    var rules = weights.stream().map(RuleDocument::of).toList();
    return JSON.toBytes(
        new SettingsDocument(
            owner,
            description,
            metadata,
            protectionThreshold,
            protectionMaxMillis,
            rules,
            failoverBelow == FAILOVER_BELOW_DEFAULT ? null : failoverBelow,
            (isThresholdExplicit && protectionThreshold == DEFAULT.protectionThreshold)
                ? true
                : null));
  }

  public static ServiceSettings decode(Bytes stored) {
    try {
      SettingsDocument json = JSON.read(stored);
      return new ServiceSettings(
          json.owner,
          json.description,
          json.metadata,
          Objects.requireNonNullElse(json.protectionThreshold, DEFAULT.protectionThreshold),
          Objects.requireNonNullElse(json.protectionMaxMillis, DEFAULT.protectionMaxMillis),
          json.weights.stream().map(RuleDocument::toRule).toList(),
          Objects.requireNonNullElse(json.failoverBelow, FAILOVER_BELOW_DEFAULT),
          Boolean.TRUE.equals(json.explicitThreshold));
    } catch (UncheckedIOException | SelectorException e) {
      throw new IllegalStateException("the settings of a service are unreadable", e);
    }
  }
}
