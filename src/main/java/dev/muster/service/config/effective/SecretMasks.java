package dev.muster.service.config.effective;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.effective.merge.EffectiveConfig.Overridden;
import dev.muster.config.effective.merge.EffectiveConfig.Unresolved;
import dev.muster.service.config.effective.Configuration.EffectiveLayer;
import dev.muster.service.config.effective.Configuration.EffectiveProperty;
import dev.muster.store.hash.Sha256;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces the secret values of a configuration. Equal values of a key get equal masks from one
 * node, so that configurations can be compared without revealing them.
 */
final class SecretMasks {
  private static final int DIGEST_CHARS = 16;

  /** Never leaves this process, so a guess can be tested only through an audited read. */
  private final String salt = UUID.randomUUID().toString();

  Configuration apply(Configuration whole) {
    Set<String> items =
        names(whole.layers().stream(), layer -> layer.secret() != null, EffectiveLayer::item);
    Set<String> keys =
        names(whole.properties().stream(), each -> each.secret() != null, EffectiveProperty::key);
    return new Configuration(
        whole.namespace(),
        whole.app(),
        whole.profiles(),
        whole.activeProfiles(),
        whole.labels(),
        whole.revision(),
        whole.layers().stream().map(SecretMasks::withoutText).toList(),
        whole.ignored(),
        whole.properties().stream().map(each -> mask(each, items.contains(each.item()))).toList(),
        whole.unresolved().stream().map(at -> keys.contains(at.key()) ? mask(at) : at).toList(),
        null,
        null,
        whole.warnings());
  }

  private static <T> Set<String> names(
      Stream<T> all, Predicate<T> isSecret, Function<T, String> name) {
    return all.filter(isSecret).map(name).collect(Collectors.toSet());
  }

  private static EffectiveLayer withoutText(EffectiveLayer at) {
    return new EffectiveLayer(
        at.item(), at.revision(), at.contentType(), at.why(), at.secret(), at.rollout(), null);
  }

  /** The text in a plain item stays visible, even if it refers to a secret. */
  private EffectiveProperty mask(EffectiveProperty at, boolean isInSecretItem) {
    boolean isPlain = at.secret() == null;
    String raw = at.raw();
    String shownRaw = raw != null && isInSecretItem ? mask(at.key(), raw) : raw;
    return new EffectiveProperty(
        at.key(),
        isPlain ? at.value() : mask(at.key(), at.value()),
        isPlain ? at.kind() : "string",
        at.item(),
        at.revision(),
        at.line(),
        at.document(),
        shownRaw,
        // A reference that is not written out may have been built from a secret.
        at.references().stream()
            .filter(name -> isPlain || (!isInSecretItem && raw != null && raw.contains(name)))
            .toList(),
        at.overrides().stream().map(lower -> mask(at.key(), lower)).toList(),
        at.writtenKey(),
        at.path(),
        at.secret());
  }

  private Overridden mask(String key, Overridden at) {
    return at.secret() == null
        ? at
        : new Overridden(at.item(), at.line(), mask(key, at.value()), true);
  }

  /** What looks like a reference may be a part of a password. */
  private Unresolved mask(Unresolved at) {
    return new Unresolved(at.key(), mask(at.key(), at.reference()), at.item(), at.line());
  }

  private String mask(String key, String text) {
    String digest = Sha256.hex(String.join("\0", salt, key, text).getBytes(UTF_8));
    return "masked:" + digest.substring(0, DIGEST_CHARS);
  }
}
