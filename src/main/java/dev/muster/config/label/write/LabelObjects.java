package dev.muster.config.label.write;

import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.label.Listings;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Plans one write of an owner's files and listings: which objects are new, and which are no longer
 * used. Single-use.
 *
 * <p>An object's id is a hash of its attributes and data. For a secret, the data is a ciphertext
 * with a random nonce, so the id confirms no guess. Labels share a secret by decrypting the stored
 * versions of the same item, whose ids have a common prefix.
 */
final class LabelObjects {
  private static final int HASH_CHARS = 40;

  private final State state;
  private final Secrets secrets;
  private final String owner;
  private final @Nullable Node stored;
  private final Set<String> used = new HashSet<>();
  private final List<Change> additions = new ArrayList<>();
  private final List<Guard> keyGuards = new ArrayList<>();
  private final List<Change> keyChanges = new ArrayList<>();

  LabelObjects(State state, Secrets secrets, String owner) {
    this.state = state;
    this.secrets = secrets;
    this.owner = owner;
    this.stored = state.tree().find(SharedLabel.objects(owner));
  }

  /** Keeps the objects of a label that does not change. */
  void keep(SharedLabel label) {
    Listings.walk(
        Objects.requireNonNull(stored), label.listing(), used::add, (name, id) -> used.add(id));
  }

  /** Adds a label's files, and returns the id of their listing. May block. */
  String add(LabelContents label) {
    String namespace = SharedLabel.namespace(owner, label.label());
    SortedMap<String, String> ids = new TreeMap<>();
    label.files().forEach((name, file) -> ids.put(name, add(namespace, name, file)));
    return Listings.build(ids, listing -> add("", listing, TreePMap.empty()));
  }

  private String add(String namespace, String item, LabelContents.File file) {
    Content content = file.content();
    var attributes =
        file.metadata().addTo(TreePMap.singleton(Configs.CONTENT_TYPE, content.type()));
    if (!file.metadata().isSecret()) {
      return add("", content.data(), attributes);
    }
    String prefix = id("", Bytes.utf8(item), attributes) + "-";
    if (content.isEncrypted() && objects().containsKey(id(prefix, content.data(), attributes))) {
      return add(prefix, content.data(), attributes);
    }
    Bytes plaintext =
        content.isEncrypted()
            ? secrets.decrypt(state, namespace, item, content.data())
            : content.data();
    Bytes ciphertext =
        objects().subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
            .map(Node::data)
            .filter(version -> isEncryptionOf(plaintext, item, version))
            .findFirst()
            .orElseGet(() ->
                secrets.encryptForLabels(state, owner, item, plaintext, keyGuards, keyChanges));
    return add(prefix, ciphertext, attributes);
  }

  private boolean isEncryptionOf(Bytes plaintext, String item, Bytes ciphertext) {
    try {
      return secrets.decrypt(state, owner, item, ciphertext).equals(plaintext);
    } catch (SecretException failure) {
      // The key may have been deleted with an earlier namespace of the owner's name.
      if (failure.code() == ErrorCode.DAMAGED_SECRET) {
        return false;
      }
      throw failure;
    }
  }

  private String add(String prefix, Bytes data, PSortedMap<String, String> attributes) {
    String id = id(prefix, data, attributes);
    if (used.add(id) && !objects().containsKey(id)) {
      additions.add(new Change.Put(SharedLabel.objects(owner).child(id), data, attributes));
    }
    return id;
  }

  private static String id(String prefix, Bytes data, Map<String, String> attributes) {
    StringBuilder text = new StringBuilder(Sha256.hex(data.array()));
    attributes.forEach((name, value) -> text.append('\0').append(name).append('\0').append(value));
    return prefix + Sha256.hex(Bytes.utf8(text.toString()).array()).substring(0, HASH_CHARS);
  }

  private SortedMap<String, Node> objects() {
    return stored == null ? TreePMap.empty() : stored.children();
  }

  /** Returns the changes that must precede the {@link #additions}, in one transaction. */
  List<Change> preparation() {
    List<Change> changes = new ArrayList<>();
    new LinkedHashSet<>(keyGuards).forEach(guard -> changes.add(new Change.Require(guard)));
    changes.addAll(keyChanges);
    changes.add(new Change.Ensure(SharedLabel.objects(owner), NodeLifetime.persistent()));
    return changes;
  }

  List<Change> additions() {
    return additions;
  }

  /** Returns the deletions of the objects that were neither kept nor added. */
  List<Change> deletions() {
    return objects().keySet().stream()
        .filter(id -> !used.contains(id))
        .<Change>map(id -> new Change.Delete(SharedLabel.objects(owner).child(id)))
        .toList();
  }
}
