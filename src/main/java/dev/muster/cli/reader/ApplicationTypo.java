package dev.muster.cli.reader;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.client.internal.agent.Agent;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.error.EditDistance;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Refuses a misspelt {@code --app} or {@code --profile}. Every name gets the defaults, so the
 * program would otherwise start without its own values.
 */
public final class ApplicationTypo {
  private ApplicationTypo() {}

  /**
   * Fails if the application or a profile has no item, and its name is a typo away from that of a
   * visible one that has an item.
   *
   * @param served the items that the application's configuration consists of
   */
  public static void check(
      Agent agent, String app, ReaderOptions reader, Collection<String> served) {
    boolean hasOwnItem = served.stream().anyMatch(item -> LayerName.isNamedAfter(item, app));
    Set<String> usedProfiles = profilesOf(served, app);
    List<String> unusedProfiles =
        reader.profiles().stream().filter(profile -> !usedProfiles.contains(profile)).toList();
    if (hasOwnItem && unusedProfiles.isEmpty()) {
      return;
    }
    String namespace = agent.client().namespace();
    Map<String, List<String>> itemsByApp = itemsByApplication(agent);
    // An application that is listed has items, which may be for other profiles or labels.
    if (!hasOwnItem && !itemsByApp.containsKey(app)) {
      requireNoTypo("--app", app, itemsByApp.keySet(), app + ".yaml", namespace);
    }
    Set<String> known = profilesOf(itemsByApp.getOrDefault(app, List.of()), app);
    for (String profile : unusedProfiles) {
      if (!known.contains(profile)) {
        Set<String> others = new TreeSet<>(known);
        reader.profiles().forEach(others::remove);
        requireNoTypo("--profile", profile, others, app + "-" + profile + ".yaml", namespace);
      }
    }
  }

  private static void requireNoTypo(
      String option, String name, Set<String> others, String item, String namespace) {
    for (String other : others) {
      if (EditDistance.isTypo(name, other)) {
        throw new CliException(
            ("'%1$s' has no item of its own in namespace '%2$s'. Did you mean %3$s %4$s? If '%1$s'"
                    + " is right, publish an item %5$s, which may be empty.")
                .formatted(name, namespace, option, other, item),
            422);
      }
    }
  }

  /** Leaves out the applications without items. */
  private static Map<String, List<String>> itemsByApplication(Agent agent) {
    Map<String, List<String>> items = new TreeMap<>();
    for (JsonNode each : ApiClient.json(agent.applications()).path("applications")) {
      if (!each.path("items").isEmpty()) {
        items.put(
            each.path("name").asText(),
            each.path("items").valueStream().map(JsonNode::asText).toList());
      }
    }
    return items;
  }

  /** Returns the profiles that these items configure, for the application or for all. */
  private static Set<String> profilesOf(Collection<String> items, String app) {
    Set<String> profiles = new TreeSet<>();
    for (String item : items) {
      LayerName layer = LayerName.parse(item);
      for (String owner : List.of(app, LayerName.DEFAULTS)) {
        String profile = layer == null ? null : layer.profileAfter(owner);
        if (profile != null && !profile.isEmpty()) {
          profiles.add(profile);
        }
      }
    }
    return profiles;
  }
}
