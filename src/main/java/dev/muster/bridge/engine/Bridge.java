package dev.muster.bridge.engine;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import dev.muster.store.namespace.NamespaceNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bridge as it is stored at one revision.
 *
 * <p>The node {@code /muster/bridges/{namespace}/{name}} holds the {@link Definition}. Its child
 * {@code status} holds the {@link BridgeStatus}, and a child {@code retired-{generation}} holds
 * each {@link Retired} target.
 */
public record Bridge(String namespace, String name, Node node, Definition definition) {
  private static final String MUSTER = "muster";
  private static final String STATUS = "status";
  private static final String RETIRED = "retired-";
  private static final int DIGEST_CHARS = 16;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * A registry that the bridge connects to.
   *
   * @param credential the credential, encrypted under {@link #credentialOwner}, or empty if there
   *     is none
   * @param generation a number that increases when the bridge is pointed at another registry. Each
   *     copy's mark records it, so a cleanup can tell the copies of an earlier target from current
   *     ones.
   */
  public record Target(BridgeSettings settings, String credential, int generation) {}

  /**
   * A target that the bridge no longer uses, but that may still hold exported copies.
   *
   * @param sinceMillis when the target was retired
   * @param error why the first failed attempt could not remove the copies, or empty if no attempt
   *     has failed
   */
  public record Retired(Target target, long sinceMillis, String error) {}

  /**
   * The part of a bridge that the API writes.
   *
   * @param id a random id, by which the bridge recognizes its copies in the other registry
   * @param deleted whether the bridge has been deleted, and remains only until its copies are
   *     removed
   */
  public record Definition(String id, Target target, boolean deleted) {}

  /** Returns the bridge, even if it is being deleted, or null if it does not exist. */
  public static @Nullable Bridge find(State state, String namespace, String name) {
    Node node = state.tree().find(path(namespace, name));
    return node == null ? null : of(namespace, name, node);
  }

  /**
   * Returns a namespace's bridges in the order of their names, including those that are being
   * deleted.
   */
  public static List<Bridge> list(State state, String namespace) {
    return state.tree().children(NamespaceNodes.bridges(namespace)).entrySet().stream()
        .map(child -> of(namespace, child.getKey(), child.getValue()))
        .toList();
  }

  /** Returns the bridges of all namespaces. */
  public static List<Bridge> list(State state) {
    return state.tree().children(NamespaceNodes.BRIDGES).keySet().stream()
        .flatMap(name -> list(state, name).stream())
        .toList();
  }

  public static Path path(String namespace, String name) {
    return NamespaceNodes.bridges(namespace).child(name);
  }

  /** Returns the name under which a bridge's credentials are encrypted. */
  public static String credentialOwner(String name) {
    return "bridges/" + name + "/credential";
  }

  public Path path() {
    return path(namespace, name);
  }

  public BridgeSettings settings() {
    return definition.target.settings;
  }

  /** Returns the revision that last changed the definition. */
  public long revision() {
    return node.stat().modifiedRevision();
  }

  /**
   * Returns a guard that fails once the definition changes. A change of the status does not fail
   * it.
   */
  public Guard definitionUnchanged() {
    return new Guard.Modified(path(), revision());
  }

  /**
   * Returns whether the definition was restored from a backup and has not been stored again since.
   * The cluster that made the backup may still maintain the exported copies, so a restored bridge
   * never writes to the other registry.
   */
  public boolean isRestored(State state) {
    return revision() < state.restoredRevision();
  }

  public BridgeStatus status() {
    Node status = node.child(STATUS);
    return status == null ? BridgeStatus.NEW : decode(status, BridgeStatus.class);
  }

  public List<Retired> retired() {
    return node.children().entrySet().stream()
        .filter(child -> child.getKey().startsWith(RETIRED))
        .map(child -> decode(child.getValue(), Retired.class))
        .toList();
  }

  public Path retiredPath(Target target) {
    return path().child(RETIRED + target.generation);
  }

  public Change putRetired(Retired retired) {
    return put(retiredPath(retired.target), retired);
  }

  public static Change putDefinition(String namespace, String name, Definition definition) {
    return put(path(namespace, name), definition);
  }

  Change putStatus(BridgeStatus status) {
    return put(path().child(STATUS), status);
  }

  /** Returns the services of the bridge's namespace by name. */
  public Map<String, Node> services(State state) {
    return state.tree().children(NamespaceNodes.services(namespace));
  }

  /** Returns the mark for the copy in Muster of an original in the other registry. */
  OriginMark importMark(Entry original) {
    return mark(settings().type().text(), original);
  }

  /** Returns the mark for the copy in the other registry of an original in Muster. */
  OriginMark exportMark(Entry original) {
    return mark(MUSTER, original);
  }

  /** Returns whether this bridge exported the copy with this mark, in any generation. */
  boolean hasExported(OriginMark mark) {
    return mark.origin().equals(MUSTER) && mark.bridgeId().equals(definition.id);
  }

  /** Returns a mark whose digest changes with any field of the original, and with its status. */
  private OriginMark mark(String origin, Entry original) {
    String status =
        original.health().text()
            + (original.drained() ? " drained" : "")
            + Objects.requireNonNullElse(original.payload(), "");
    byte[] content = StoredInstance.encode(original.instance(), null, List.of(), status).array();
    String digest = Sha256.hex(content).substring(0, DIGEST_CHARS);
    return new OriginMark(
        origin, namespace, name, definition.id, definition.target.generation, digest);
  }

  private static Change put(Path path, Object value) {
    return new Change.Put(
        path,
        Bytes.utf8(StoredRetention.encode(JSON.valueToTree(value)).toString()),
        Change.attributes(Map.of()));
  }

  private static Bridge of(String namespace, String name, Node node) {
    return new Bridge(namespace, name, node, decode(node, Definition.class));
  }

  private static <T> T decode(Node node, Class<T> type) {
    try {
      return JSON.treeToValue(StoredRetention.decode(JSON.readTree(node.data().array())), type);
    } catch (IOException corrupt) {
      throw new UncheckedIOException(corrupt);
    }
  }
}
