package dev.muster.config.change;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a new {@code cart.yaml} that sets a key in vain, because {@code cart.yml} exists and
 * wins. A copy with the same values is the first step in changing an extension, and passes.
 */
final class HiddenWrites {
  private HiddenWrites() {}

  /** Throws a {@link RejectedWriteException} for the first such item of a plan. */
  static void check(Plan plan) {
    Map<String, Step> steps = new HashMap<>();
    plan.steps().forEach(step -> steps.put(step.item(), step));
    for (Step step : plan.steps()) {
      for (String winner : winnersOver(plan, step)) {
        ItemVersion next = steps.containsKey(winner) ? steps.get(winner).after() : null;
        Node node =
            steps.containsKey(winner)
                ? (next == null ? null : next.toNode())
                : Configs.find(plan.state(), plan.namespace(), winner);
        checkPair(step, winner, node);
      }
    }
  }

  /** Returns the existing items whose extension takes precedence over that of a new item. */
  static List<String> winnersOver(Plan plan, Step step) {
    return step.action() != Plan.Action.CREATE || step.isRollback()
        ? List.of()
        : LayerName.overridingNames(step.item()).stream()
            .filter(other -> Configs.find(plan.state(), plan.namespace(), other) != null)
            .toList();
  }

  private static void checkPair(Step step, String winner, @Nullable Node node) {
    // Secrets are not compared, because the result would confirm a guess of their values.
    if (node == null || Content.of(node).isEncrypted() || step.after() == null) {
      return;
    }
    Content content = step.after().content();
    if (content.isEncrypted()) {
      return;
    }
    ParsedItem winning = ParsedItemCache.SHARED.peekOrParse(winner, node);
    for (Section section : ParsedItemCache.SHARED.parse(step.item(), content).sections()) {
      Map<String, Property> hiding = winning.propertiesUnder(section.condition());
      section
          .properties()
          .forEach((key, property) -> {
            Property other = hiding.get(key);
            if (other != null && !other.value().equals(property.value())) {
              throw refusal(step.item(), winner);
            }
          });
    }
  }

  private static RejectedWriteException refusal(String item, String winner) {
    return new Rejected(
            ErrorCode.INAPPLICABLE_CHANGE,
            "Item '%s' would set a key without effect, because '%s' has that key too and takes precedence. Edit that item instead, or rename it."
                .formatted(item, winner),
            Map.of("item", item))
        .toException();
  }
}
