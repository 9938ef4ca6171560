package dev.muster.config.application;

import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.effective.search.ActiveProfiles;
import dev.muster.config.effective.search.Variant;
import dev.muster.config.item.Content;
import dev.muster.format.Property;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that a layer search learns from one item. Most edits change only values and keep the outline,
 * so the item's readers need no new {@link ApplicationScan}.
 *
 * @param isSpring whether the item was parsed by Spring's rules
 * @param structure its type and labels, and each document's conditions, includes, imports and
 *     profile keys
 * @param profiles those that its documents depend on or define
 * @param labelSets the labels that its documents require
 * @param dependsOnValues whether a placeholder selects an import or a profile
 */
public record Outline(
    String item,
    boolean isSpring,
    String structure,
    Set<String> profiles,
    ProfileParents parents,
    List<SortedMap<String, String>> labelSets,
    boolean hasSpringKey,
    boolean dependsOnValues) {
  static Outline of(String item, Node node, boolean isSpring, ParsedItem parsed) {
    Content content = Content.of(node);
    List<Object> structure =
        new ArrayList<>(
            List.of(
                content.type(),
                content.isEncrypted(),
                Variant.of(item, node).conditions(),
                parsed.error() == null));
    Set<String> profiles = new HashSet<>();
    List<SortedMap<String, String>> labelSets = new ArrayList<>();
    boolean hasSpringKey = false;
    boolean dependsOnValues = false;
    for (Section section : parsed.sections()) {
      profiles.addAll(section.profiles());
      if (!section.activation().labels().isEmpty()) {
        labelSets.add(new TreeMap<>(section.activation().labels()));
      }
      structure.add(List.of(section.activation().describe(), section.prefix()));
      section.includes().forEach(at -> structure.add(List.of(at.item(), at.optional())));
      for (Map.Entry<String, Property> property : section.properties().entrySet()) {
        hasSpringKey |= property.getKey().startsWith("spring.");
        if (selectsLayers(property.getKey())) {
          structure.add(List.of(property.getKey(), property.getValue().value()));
          dependsOnValues |= property.getValue().value().contains("${");
        }
      }
    }
    return new Outline(
        item,
        isSpring,
        structure.toString(),
        Set.copyOf(profiles),
        ProfileParents.of(parsed),
        List.copyOf(labelSets),
        hasSpringKey,
        dependsOnValues);
  }

  /** Returns whether a key names profiles or imports. */
  public static boolean selectsLayers(String key) {
    return key.startsWith(ActiveProfiles.PREFIX)
        || key.startsWith("spring.config.import")
        || ProfileParents.KEYS.contains(key);
  }

  /** Returns whether a section has only ordinary keys, which select no other layers. */
  public static boolean hasOnlyValues(Section section) {
    return section.includes().isEmpty()
        && section.properties().keySet().stream()
            .noneMatch(key -> key.length() > EffectiveLimits.KEY_CHARS_MAX || selectsLayers(key));
  }
}
