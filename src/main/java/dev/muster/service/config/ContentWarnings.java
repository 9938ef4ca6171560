package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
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
import java.util.stream.Collectors;

/** Warns of the mistakes that an item's name or content shows by itself. */
final class ContentWarnings {
  private ContentWarnings() {}

  /** Warns of a new {@code app.yaml} whose author probably meant the existing {@code app.yml}. */
  static List<String> ofNewItems(Call call, Plan plan) {
    String namespace = plan.namespace();
    // The author knows of an item that the same change writes, renames or deletes.
    Set<String> named = plan.steps().stream().map(Step::item).collect(Collectors.toSet());
    List<String> warnings = new ArrayList<>();
    for (Step step : plan.steps()) {
      if (step.action() != Plan.Action.CREATE) {
        continue;
      }
      for (String other : LayerName.overridingNames(step.item())) {
        if (!named.contains(other)
            && Configs.find(plan.state(), namespace, other) != null
            && call.isAllowed(Verb.READ, Addresses.item(namespace, other))) {
          warnings.add(
              "%s is a new item. The existing %s takes precedence for the keys that both have."
                  .formatted(step.item(), other));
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
