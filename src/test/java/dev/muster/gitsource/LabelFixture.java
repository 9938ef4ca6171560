package dev.muster.gitsource;

import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.label.SharedLabel;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;

/** A repository with the file {@code cart.yml}, and the ways to change and read its labels. */
abstract class LabelFixture extends SourceFixture {
  static final Map<String, ?> ALL = Map.of("labels", List.of("*"));

  @BeforeEach
  void commitToMain() {
    repository.commit("First", "cart.yml", "on: main");
  }

  void commitTo(String branch, String cart) {
    commitFiles(branch, "cart.yml", cart);
  }

  void commitFiles(String branch, String... files) {
    boolean isNew = repository.git("branch", "--list", branch).isEmpty();
    repository.git("checkout", "-q", "-B", branch, isNew ? "main" : branch);
    repository.commit("Change", files);
    repository.git("checkout", "-q", "main");
  }

  /** Lets the owner poll, and then the labels that it has triggered sync. */
  void sync() {
    poll();
    tick();
  }

  Set<String> labels() {
    return LabelNamespaces.find(store.local(), NS).keySet();
  }

  static String namespace(String label) {
    return SharedLabel.namespace(NS, label);
  }

  SourceProgress progress(String label) {
    return SourceProgress.of(store.local(), Source.require(store.local(), namespace(label)));
  }

  Node item(String label, String name) {
    return Configs.find(store.local(), namespace(label), name);
  }

  String cart(String label) {
    return item(label, "cart.yml").data().utf8();
  }

  /** Returns the content of an item, or null unless it is a secret. */
  String reveal(String label, String name) {
    Content stored = Content.of(item(label, name));
    return stored.isEncrypted()
        ? secrets.decrypt(store.local(), namespace(label), name, stored.data()).utf8()
        : null;
  }

  long dataBytes() {
    return store.local().tree().root().subtreeBytes();
  }
}
