package dev.muster.config.label;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Spring label that shares its files with the other labels of its owner.
 *
 * <p>All of them are in one subtree, {@code /muster/labels/{owner}}. Its child {@code objects} has
 * each distinct file and {@link Listings listing} once. Its child {@code names} has a node for each
 * label, which is named after the label's namespace and holds the id of a listing.
 *
 * <p>That namespace stores no items: readers get them from a {@link LabelView}. Its node in {@code
 * /config} names the owner, and is written whenever the label's files change, which wakes watchers.
 */
public record SharedLabel(String owner, String namespace, Node node) {
  private static final String OWNER = "label-of";
  private static final String LABEL = "label";
  private static final String COMMIT = "commit";
  private static final String REF_NAMES = "ref-names";
  private static final int READABLE_CHARS_MAX = 115;
  private static final int HASH_CHARS = 12;
  private static final Pattern NAMESPACE = Pattern.compile(".+\\.[0-9a-f]{" + HASH_CHARS + "}");

  /** Returns the name of a label's namespace. Its hash keeps similar labels apart. */
  public static String namespace(String owner, String label) {
    String hash = Sha256.hex(Bytes.utf8(owner + "/" + label).array()).substring(0, HASH_CHARS);
    return shorten(owner + "." + label.replaceAll("[^A-Za-z0-9._-]", "-")) + "." + hash;
  }

  /** Returns the text that the namespaces of all of an owner's labels start with. */
  public static String namespacePrefix(String owner) {
    return shorten(owner + ".");
  }

  private static String shorten(String name) {
    return name.substring(0, Math.min(name.length(), READABLE_CHARS_MAX));
  }

  /** Returns false if a namespace with this name can never be a label's. */
  public static boolean isPossibleNamespace(String name) {
    return NAMESPACE.matcher(name).matches();
  }

  /** Returns the owner of a label's namespace, shared or not. Any other namespace is its own. */
  public static String ownerOf(State state, String namespace) {
    SharedLabel shared = find(state, namespace);
    if (shared != null || !isPossibleNamespace(namespace)) {
      return shared == null ? namespace : shared.owner;
    }
    return state.tree().children(NamespaceNodes.SOURCES).descendingKeySet().stream()
        .filter(name -> !isPossibleNamespace(name) && namespace.startsWith(namespacePrefix(name)))
        .findFirst()
        .orElse(namespace);
  }

  public static Path names(String owner) {
    return NamespaceNodes.labels(owner).child("names");
  }

  public static Path objects(String owner) {
    return NamespaceNodes.labels(owner).child("objects");
  }

  /** Returns the label that a namespace serves, or null if the namespace has its own items. */
  public static @Nullable SharedLabel find(State state, String namespace) {
    Node all = state.tree().find(NamespaceNodes.CONFIG);
    Node configs = all == null ? null : all.child(namespace);
    String owner = configs == null ? null : configs.attributes().get(OWNER);
    if (owner == null || !NamespaceNodes.isName(owner)) {
      return null;
    }
    Node node = state.tree().find(names(owner).child(namespace));
    return node == null ? null : new SharedLabel(owner, namespace, node);
  }

  /** Returns the labels of a namespace, without those whose own namespace has been deleted. */
  public static List<SharedLabel> list(State state, String owner) {
    return state.tree().children(names(owner)).keySet().stream()
        .map(namespace -> find(state, namespace))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Rejects a write to the items or the source of a namespace that serves a label. */
  public static void requireNone(State state, String namespace) {
    SharedLabel label = find(state, namespace);
    if (label != null) {
      throw new Rejected(
              ErrorCode.INAPPLICABLE_CHANGE,
              "Namespace '%s' is read-only, because it serves the label '%s' of '%s'. Push to the branch, or give the branch a namespace and a source of its own."
                  .formatted(namespace, label.label(), label.owner))
          .toException();
    }
  }

  /** Returns the changes that create a label or move it to a commit. See the accessors. */
  public static List<Change> put(
      String owner, String label, @Nullable String commit, List<String> refNames, String listing) {
    Map<String, String> attributes =
        Map.of(
            LABEL, label,
            COMMIT, Objects.requireNonNullElse(commit, ""),
            REF_NAMES, String.join("\n", refNames));
    return List.of(
        new Change.Ensure(names(owner), NodeLifetime.persistent()),
        new Change.Put(
            names(owner).child(namespace(owner, label)),
            Bytes.utf8(listing),
            Change.attributes(attributes)));
  }

  /** Returns the change that gives the items of a label a new revision. */
  public static Change markChanged(String owner, String label) {
    return new Change.SetAttributes(
        NamespaceNodes.configs(namespace(owner, label)), Change.attributes(Map.of(OWNER, owner)));
  }

  /** Returns the name of the branch or tag. */
  public String label() {
    return node.attributes().getOrDefault(LABEL, "");
  }

  /** Returns the id of the commit, or null if none has been published. */
  public @Nullable String commit() {
    String id = node.attributes().getOrDefault(COMMIT, "");
    return id.isEmpty() ? null : id;
  }

  /** Returns the names by which clients can ask for the label. */
  public List<String> refNames() {
    return node.attributes().getOrDefault(REF_NAMES, "").lines().toList();
  }

  /** Returns the id of the listing of all files. */
  public String listing() {
    return node.data().utf8();
  }
}
