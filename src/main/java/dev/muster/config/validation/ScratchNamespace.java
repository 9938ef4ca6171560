package dev.muster.config.validation;

import dev.muster.config.NamespaceAttributes;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.effective.Preview;
import dev.muster.config.item.Content;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.format.Format;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** A new namespace in a state that exists only in memory. It stores secrets as plain items. */
final class ScratchNamespace {
  static final String NAME = "validated";

  private State state = Preview.withoutDataBudget(State.EMPTY);

  ScratchNamespace() {
    putNode(NamespaceNodes.configs(NAME), Bytes.EMPTY, TreePMap.empty());
    putNode(
        NamespaceNodes.path(NAME),
        Bytes.EMPTY,
        NamespaceAttributes.withAppNamedLayers(TreePMap.empty(), true));
  }

  State state() {
    return state;
  }

  /** Sets the schema of an item or, if the target ends with a slash, of a folder. */
  void putSchema(String target, byte[] json) {
    putNode(
        Schemas.path(NAME, target.replaceFirst("/$", "")),
        Bytes.wrap(json),
        Schemas.attributes(target.endsWith("/") ? Scope.PREFIX : Scope.ITEM, true));
  }

  void put(String item, ItemVersion version) {
    put(new Preview.Edit(item, version.content(), version.metadata()));
  }

  /** Stores an item that can be a layer, but has no keys. */
  void putEmpty(String item) {
    put(new Preview.Edit(item, new Content(Format.YAML.contentType(), Bytes.EMPTY)));
  }

  private void put(Preview.Edit edit) {
    accept(Preview.of(state, NAME, List.of(edit)));
  }

  private void putNode(Path path, Bytes data, PSortedMap<String, String> attributes) {
    accept(
        Preview.apply(
            state,
            List.of(
                new Change.Ensure(path.parent(), NodeLifetime.persistent()),
                new Change.Put(path, data, attributes))));
  }

  private void accept(Preview.PreviewResult result) {
    if (result.rejection() != null) {
      throw new IllegalStateException("Cannot store the files in memory: " + result.rejection());
    }
    state = result.state();
  }
}
