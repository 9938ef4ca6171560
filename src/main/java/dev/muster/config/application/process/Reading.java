package dev.muster.config.application.process;

import dev.muster.config.application.ObservedRead;
import dev.muster.config.effective.layer.ClientSpec;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One item or effective configuration that a process reads.
 *
 * @param request the encoded {@link ObservedRead}
 * @param labels the labels that select the variants of an effective configuration
 * @param revisions the items that it consists of, with their revisions when this was recorded.
 *     Delivery records have the later ones
 */
public record Reading(
    String request, SortedMap<String, String> labels, SortedMap<String, Long> revisions) {

  public static Reading ofItem(String item, long revision) {
    return new Reading(
        new ObservedRead.Item(item).encode().utf8(),
        Collections.emptySortedMap(),
        new TreeMap<>(Map.of(item, revision)));
  }

  public static Reading ofEffective(ClientSpec client, SortedMap<String, Long> revisions) {
    return new Reading(
        new ObservedRead.Effective(client).encode().utf8(), client.labels(), revisions);
  }

  /** Returns the request for an effective configuration, or null if this is a single item. */
  public @Nullable ClientSpec spec(String namespace) {
    return read(namespace) instanceof ObservedRead.Effective effective
        ? effective.client().withLabels(labels)
        : null;
  }

  ObservedRead read(String namespace) {
    return ObservedRead.decode(namespace, request);
  }

  public boolean isEffective() {
    return !request.startsWith("item\n");
  }

  /** Returns a text that is equal for two readings of the same thing at any revision. */
  public String key() {
    return labels.isEmpty() ? request : request + labels;
  }
}
