package dev.muster.service.config.effective;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.EffectiveConfig.Overridden;
import dev.muster.config.effective.merge.EffectiveConfig.Setting;
import dev.muster.config.effective.merge.EffectiveConfig.Unresolved;
import dev.muster.config.effective.merge.EffectiveDiff.KeyChange;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An effective configuration with each property's origin. In a preview, unpublished layers have
 * revision 0, and {@code changes} compares the result with the current configuration. If that one
 * cannot be resolved, {@code problemBefore} gives the cause instead.
 */
public record Configuration(
    String namespace,
    String app,
    List<String> profiles,
    List<String> activeProfiles,
    Map<String, String> labels,
    long revision,
    List<EffectiveLayer> layers,
    List<Layers.Ignored> ignored,
    List<EffectiveProperty> properties,
    List<Unresolved> unresolved,
    @Nullable List<EffectiveChange> changes,
    @Nullable String problemBefore,
    @Nullable List<String> warnings) {

  public record EffectiveLayer(
      String item,
      long revision,
      String contentType,
      String why,
      @Nullable Boolean secret,
      @Nullable Boolean rollout,
      @Nullable String envText) {
    static EffectiveLayer of(Layer layer, long storeRevision) {
      return new EffectiveLayer(
          layer.item(),
          zeroIfPreviewed(layer.revision(), storeRevision),
          layer.contentType(),
          layer.reason(),
          layer.isSecret() ? true : null,
          layer.isCanary() ? true : null,
          layer.envText());
    }
  }

  public record EffectiveProperty(
      String key,
      String value,
      String kind,
      String item,
      long revision,
      int line,
      String document,
      @Nullable String raw,
      List<String> references,
      List<Overridden> overrides,
      @Nullable String writtenKey,
      @Nullable List<String> path,
      @Nullable Boolean secret) {
    static EffectiveProperty of(Setting setting, long storeRevision) {
      return new EffectiveProperty(
          setting.property().key(),
          setting.property().value(),
          setting.property().kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
          setting.layer().item(),
          zeroIfPreviewed(setting.layer().revision(), storeRevision),
          setting.property().line(),
          setting.layer().document(),
          setting.raw(),
          setting.references(),
          setting.overrides(),
          setting.writtenKey(),
          setting.property().path(),
          setting.isSecret() ? true : null);
    }
  }

  public record EffectiveChange(
      String key,
      String kind,
      @Nullable EffectiveProperty before,
      @Nullable EffectiveProperty after) {
    static EffectiveChange of(KeyChange change, long storeRevision) {
      Setting before = change.before();
      Setting after = change.after();
      return new EffectiveChange(
          change.key(),
          before == null ? "added" : after == null ? "removed" : "changed",
          before == null ? null : EffectiveProperty.of(before, storeRevision),
          after == null ? null : EffectiveProperty.of(after, storeRevision));
    }
  }

  /** The fields that an application needs. */
  public record Minimal(
      List<EffectiveLayer> layers, List<Layers.Ignored> ignored, List<Value> properties) {}

  public record Value(String key, String value, String item) {}

  public static Minimal minimal(EffectiveConfig effective) {
    Layers layers = effective.layers();
    return new Minimal(
        layers.layers().stream().map(layer -> EffectiveLayer.of(layer, Long.MAX_VALUE)).toList(),
        layers.ignored(),
        effective.properties().values().stream()
            .map(at -> new Value(at.property().key(), at.property().value(), at.layer().item()))
            .toList());
  }

  public static Configuration of(ClientSpec client, EffectiveConfig effective) {
    return of(client, effective, Long.MAX_VALUE, null, null);
  }

  static Configuration of(
      ClientSpec client,
      EffectiveConfig effective,
      long storeRevision,
      @Nullable List<KeyChange> changes,
      @Nullable String problemBefore) {
    Layers layers = effective.layers();
    String warning = client.warningAbout(layers);
    return new Configuration(
        client.namespace(),
        client.app(),
        client.profiles(),
        layers.profiles(),
        client.labels(),
        zeroIfPreviewed(layers.revision(), storeRevision),
        layers.layers().stream().map(layer -> EffectiveLayer.of(layer, storeRevision)).toList(),
        layers.ignored(),
        effective.properties().values().stream()
            .map(setting -> EffectiveProperty.of(setting, storeRevision))
            .toList(),
        effective.unresolved(),
        changes == null
            ? null
            : changes.stream().map(change -> EffectiveChange.of(change, storeRevision)).toList(),
        problemBefore,
        warning == null ? null : List.of(warning));
  }

  private static long zeroIfPreviewed(long revision, long storeRevision) {
    return revision > storeRevision ? 0 : revision;
  }
}
