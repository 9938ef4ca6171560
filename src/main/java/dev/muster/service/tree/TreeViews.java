package dev.muster.service.tree;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.service.Seconds;
import dev.muster.service.watch.StreamEvent;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.session.SessionId;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The results of {@link TreeService}. */
public final class TreeViews {
  private TreeViews() {}

  public record LifetimeView(
      @Schema(enumeration = {"persistent", "ephemeral", "ttl", "container"}) String kind,
      @Nullable String session,
      @Nullable Number ttlSeconds) {
    static LifetimeView of(NodeLifetime lifetime) {
      if (lifetime instanceof NodeLifetime.Ephemeral ephemeral) {
        return new LifetimeView("ephemeral", SessionId.format(ephemeral.session()), null);
      }
      if (lifetime instanceof NodeLifetime.Ttl ttl) {
        return new LifetimeView("ttl", null, Seconds.ofMillis(ttl.ttlMillis()));
      }
      return new LifetimeView(
          lifetime instanceof NodeLifetime.Container ? "container" : "persistent", null, null);
    }
  }

  public record BasicStat(
      long createdRevision,
      long createdMillis,
      long modifiedRevision,
      long modifiedMillis,
      long childrenRevision,
      long childrenMillis,
      long version,
      long attributesVersion,
      long childrenCreated,
      @JsonUnwrapped LifetimeView lifetime) {
    static BasicStat of(Stat stat) {
      return new BasicStat(
          stat.createdRevision(),
          stat.createdMillis(),
          stat.modifiedRevision(),
          stat.modifiedMillis(),
          stat.childrenRevision(),
          stat.childrenMillis(),
          stat.version(),
          stat.attributesVersion(),
          stat.childrenCreated(),
          LifetimeView.of(stat.lifetime()));
    }
  }

  public record NodeStat(
      String path,
      @JsonUnwrapped BasicStat stat,
      long subtreeRevision,
      long bytes,
      long children,
      Map<String, String> attributes) {
    static NodeStat of(Path path, Node node) {
      return new NodeStat(
          path.toString(),
          BasicStat.of(node.stat()),
          node.stat().subtreeRevision(),
          node.data().length(),
          node.children().size(),
          TreeAccess.visibleAttributes(path, node));
    }
  }

  public record NodeSummary(
      String name,
      long modifiedRevision,
      long version,
      long bytes,
      long children,
      @JsonUnwrapped LifetimeView lifetime) {
    static NodeSummary of(String name, Node node, int children) {
      return new NodeSummary(
          name,
          node.stat().modifiedRevision(),
          node.stat().version(),
          node.data().length(),
          children,
          LifetimeView.of(node.stat().lifetime()));
    }
  }

  /** A change to a node. A deleted node has no version or size. */
  public record NodeEvent(
      String path,
      long revision,
      @Nullable Integer version,
      @Nullable Integer bytes,
      @JsonUnwrapped LifetimeView lifetime) {
    static StreamEvent of(Event event) {
      Node node = event.node();
      boolean deleted = event.type() == Event.Type.DELETED;
      return new StreamEvent(
          switch (event.type()) {
            case CREATED -> "created";
            case DATA_CHANGED -> "changed";
            case ATTRIBUTES_CHANGED -> "attributes";
            case DELETED -> "deleted";
          },
          new NodeEvent(
              event.path().toString(),
              event.revision(),
              deleted ? null : node.stat().version(),
              deleted ? null : event.dataBytes(),
              LifetimeView.of(node.stat().lifetime())));
    }
  }

  /** A node's data. It is caller-specific for instances, whose check headers may be masked. */
  public record NodeData(Bytes data, BasicStat stat, boolean callerSpecific) {}

  public record NodeChildren(
      String path,
      List<NodeSummary> children,
      long total,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  public record NodeWritten(String path, long revision, BasicStat stat) {}

  public record NodeDeleted(String path, long revision) {}
}
