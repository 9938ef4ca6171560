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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Refuses a new {@code cart.yaml} that can have no effect, because {@code cart.yml} exists, has all
 * of its keys and wins. A copy with the same values is the first step in changing an extension, and
 * passes.
 */
final class HiddenWrites {
  private HiddenWrites() {}

  /** Throws a {@link RejectedWriteException} for the first such item of a plan. */
  static void check(Plan plan) {
    Map<String, Step> steps = new HashMap<>();
    plan.steps().forEach(step -> steps.put(step.item(), step));
    for (Step step : plan.steps()) {
      SequencedMap<String, ParsedItem> winners = new LinkedHashMap<>();
      for (String winner : winnersOver(plan, step).reversed()) {
        ItemVersion next = steps.containsKey(winner) ? steps.get(winner).after() : null;
        Node node =
            steps.containsKey(winner)
                ? (next == null ? null : next.toNode())
                : Configs.find(plan.state(), plan.namespace(), winner);
        // Secrets are not compared, because the result would confirm a guess of their values.
        if (node != null && !Content.of(node).isEncrypted()) {
          winners.put(winner, ParsedItemCache.SHARED.peekOrParse(winner, node));
        }
      }
      if (!winners.isEmpty() && step.after() != null && !step.after().content().isEncrypted()) {
        check(step.item(), step.after().content(), winners);
      }
    }
  }

  /** Checks a new item against the files that win over it, highest precedence first. */
  private static void check(
      String item, Content content, SequencedMap<String, ParsedItem> winners) {
    String overriding = null;
    for (Section section : ParsedItemCache.SHARED.parse(item, content).sections()) {
      Map<String, Property> visible = new HashMap<>(section.properties());
      for (var winner : winners.entrySet()) {
        for (var hiding : winner.getValue().propertiesUnder(section.condition()).entrySet()) {
          Property hidden = visible.remove(hiding.getKey());
          if (hidden != null && !hidden.value().equals(hiding.getValue().value())) {
            overriding = winner.getKey();
          }
        }
      }
      if (!visible.isEmpty() || !section.includes().isEmpty()) {
        return;
      }
    }
    if (overriding != null) {
      throw refusal(item, overriding);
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

  private static RejectedWriteException refusal(String item, String winner) {
    return new Rejected(
            ErrorCode.INAPPLICABLE_CHANGE,
            "Item '%s' would have no effect: it sets a key, but '%s' has that key too and takes precedence. Edit that item instead, or rename it."
                .formatted(item, winner),
            Map.of("item", item))
        .toException();
  }
}
