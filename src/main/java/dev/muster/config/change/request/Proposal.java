package dev.muster.config.change.request;

import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CurrentItem;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.history.Origin;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.NewItemNames;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.format.edit.ValueEdit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A change to one item, as the author of a change request specifies it. With neither content nor
 * properties, it deletes the item.
 *
 * @param base the revision that the change is based on; null for the current one
 * @param plan the rollout to start; null to publish to all clients at once
 * @param properties edit the content or, without it, the current item
 * @param endsRollout whether its author has asked for {@code steps=none}
 */
public record Proposal(
    String item,
    @Nullable Content content,
    MetadataChange metadata,
    @Nullable Long base,
    @Nullable RolloutPlan plan,
    List<PropertyEdit> properties,
    boolean endsRollout) {

  /**
   * Sets or removes one property.
   *
   * @param mayReveal whether the caller may decrypt the item, which editing a secret requires
   */
  public record PropertyEdit(ValueEdit edit, boolean mayReveal) {}

  public Proposal(
      String item,
      @Nullable Content content,
      MetadataChange metadata,
      @Nullable Long base,
      @Nullable RolloutPlan plan) {
    this(item, content, metadata, base, plan, List.of());
  }

  public Proposal(
      String item,
      @Nullable Content content,
      MetadataChange metadata,
      @Nullable Long base,
      @Nullable RolloutPlan plan,
      List<PropertyEdit> properties) {
    this(item, content, metadata, base, plan, properties, false);
  }

  /** Returns a copy that takes no canary, and aborts a rollout of its item. */
  public Proposal endingRollout() {
    return new Proposal(item, content, metadata, base, null, properties, true);
  }

  public Proposal withPlan(@Nullable RolloutPlan other) {
    return new Proposal(item, content, metadata, base, other, properties);
  }

  static ChangeSet changeSet(String namespace, List<Proposal> proposals, Publication publication) {
    Set<String> readable =
        proposals.stream()
            .filter(each ->
                each.content == null && each.properties.stream().anyMatch(PropertyEdit::mayReveal))
            .map(Proposal::item)
            .collect(Collectors.toSet());
    List<ItemChange> changes =
        proposals.stream()
            .map(each -> new ItemChange(each.item, each.edit()).withCanary(each.plan))
            .toList();
    return new ChangeSet(namespace, changes, publication)
        .withOrigin(Origin.of(Origin.Kind.REQUEST))
        .withEndsRollouts(proposals.stream().anyMatch(Proposal::endsRollout))
        .withReveal(readable::contains);
  }

  /** Returns the declared base revisions by item. */
  static Map<String, Long> bases(List<Proposal> proposals) {
    Map<String, Long> bases = new HashMap<>();
    for (Proposal proposal : proposals) {
      if (proposal.base != null) {
        bases.put(proposal.item, proposal.base);
      }
    }
    return bases;
  }

  private ItemEdit edit() {
    return content == null && !properties.isEmpty() ? ItemEdits.partial(this::apply) : this::apply;
  }

  private @Nullable ItemVersion apply(CurrentItem current) {
    if (content != null) {
      if (current.node() == null) {
        NewItemNames.checkNew(item);
      }
      return ItemEdits.put(edited(content), metadata, Validation.STRICT).apply(current);
    }
    if (properties.isEmpty()) {
      if (base == null) {
        current.requireNode();
      }
      return null;
    }
    if (base != null && base != current.requireNode().stat().modifiedRevision()) {
      throw RequestContents.baseMoved(current, "revision " + base + ". Reload it.");
    }
    return ItemEdits.put(edited(current.plaintext()), metadata, Validation.SCHEMAS).apply(current);
  }

  private Content edited(Content original) {
    return ItemEdits.withValues(
        item, original, properties.stream().map(PropertyEdit::edit).toList());
  }
}
