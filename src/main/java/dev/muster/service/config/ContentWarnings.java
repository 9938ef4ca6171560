package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.secret.TextCipher;
import dev.muster.format.Format;
import dev.muster.format.Problem;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Warns of the mistakes that an item's name or content shows by itself. */
final class ContentWarnings {
  private ContentWarnings() {}

  /** Warns of a new {@code app.yaml} whose author probably meant the existing {@code app.yml}. */
  static List<String> ofNewItems(Call call, State before, String namespace, Set<String> items) {
    List<String> warnings = new ArrayList<>();
    for (String item : new TreeSet<>(items)) {
      if (Configs.find(before, namespace, item) != null) {
        continue;
      }
      for (String other : LayerName.overridingNames(item)) {
        if (!items.contains(other)
            && Configs.find(before, namespace, other) != null
            && call.isAllowed(Verb.READ, Addresses.item(namespace, other))) {
          warnings.add(
              "%s is a new item. The existing %s takes precedence for the keys that both have."
                  .formatted(item, other));
        }
      }
    }
    return warnings;
  }

  /** Parses contents, keyed by item name, and returns the warnings that each causes alone. */
  static List<String> ofContents(
      State state, String namespace, Map<String, Content> contents, TextCipher cipher) {
    List<String> warnings = new ArrayList<>();
    contents.forEach((item, content) -> {
      if (!EnvFileReaders.isEnvFile(state, namespace, item)) {
        Optional.ofNullable(LayerName.misspelling(item)).ifPresent(warnings::add);
      }
      if (!cipher.hasKey() && hasEncryptedValue(item, content)) {
        warnings.add(
            item
                + " has {cipher} values, but muster.spring.encrypt has no key."
                + " Spring clients will get them encrypted.");
      }
      List<Problem> repeated = content.repeatedKeys(item);
      if (!repeated.isEmpty()) {
        warnings.add(
            "%s, line %d: %s%s"
                .formatted(
                    item,
                    repeated.get(0).line(),
                    repeated.get(0).message(),
                    repeated.size() > 1 ? " The file has more repeated keys." : ""));
      }
    });
    return warnings;
  }

  private static boolean hasEncryptedValue(String item, Content content) {
    Format format = content.format(item);
    return (format == Format.YAML || format == Format.PROPERTIES)
        && content.contains(TextCipher.MARKER);
  }
}
