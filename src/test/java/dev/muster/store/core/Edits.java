package dev.muster.store.core;

import java.util.Map;
import org.pcollections.TreePMap;

/** Short factories for changes, for static import in tests. */
public final class Edits {
  private Edits() {}

  public static Path path(String text) {
    return Path.of(text);
  }

  public static Change.Create createNode(String path) {
    return createNode(path, "");
  }

  public static Change.Create createNode(String path, String data) {
    return Change.Create.persistent(Path.of(path), Bytes.utf8(data));
  }

  public static Change.Create createNode(String path, NodeLifetime lifetime) {
    return new Change.Create(Path.of(path), Bytes.EMPTY, TreePMap.empty(), lifetime, false);
  }

  /** Creates a sequential node. The last segment is the name's prefix. */
  public static Change.Create sequential(String path) {
    return sequential(path, NodeLifetime.persistent());
  }

  public static Change.Create sequential(String path, NodeLifetime lifetime) {
    return new Change.Create(Path.of(path), Bytes.EMPTY, TreePMap.empty(), lifetime, true);
  }

  public static Change.Create ephemeral(String path, long session) {
    return createNode(path, new NodeLifetime.Ephemeral(session));
  }

  public static Change.Ensure ensure(String path) {
    return ensure(path, NodeLifetime.persistent());
  }

  public static Change.Ensure ensure(String path, NodeLifetime lifetime) {
    return new Change.Ensure(Path.of(path), lifetime);
  }

  public static Change.Put put(String path, String data) {
    return put(path, data, Map.of());
  }

  public static Change.Put put(String path, String data, Map<String, String> attributes) {
    return new Change.Put(Path.of(path), Bytes.utf8(data), Change.attributes(attributes));
  }

  public static Change.SetData setData(String path, String data) {
    return new Change.SetData(Path.of(path), Bytes.utf8(data));
  }

  public static Change.SetAttributes setAttributes(String path, Map<String, String> attributes) {
    return new Change.SetAttributes(Path.of(path), Change.attributes(attributes));
  }

  public static Change.Add increment(String path, long delta) {
    return new Change.Add(Path.of(path), delta);
  }

  public static Change.Delete delete(String path) {
    return new Change.Delete(Path.of(path));
  }

  public static Change.DeleteSubtree deleteSubtree(String path) {
    return new Change.DeleteSubtree(Path.of(path));
  }

  public static NodeLifetime ttl(long millis) {
    return new NodeLifetime.Ttl(millis);
  }
}
