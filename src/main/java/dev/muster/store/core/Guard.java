package dev.muster.store.core;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A condition of a command, which is checked before the command's first change. */
public sealed interface Guard {

  /**
   * Returns null if the guard holds, or else the rejection. Snapshots and their digests contain the
   * message, so rewording it needs a {@link Feature}.
   */
  Reply.@Nullable Rejected check(Draft draft);

  /** Returns the guarded path, if there is exactly one. */
  default @Nullable Path path() {
    return null;
  }

  /** Returns a guard that holds while the path still has the node that was read, or still none. */
  static Guard asRead(Path path, @Nullable Node node) {
    return node == null ? new Absent(path) : new Modified(path, node.stat().modifiedRevision());
  }

  record Exists(Path path) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      return draft.find(path) == null ? noNode(path) : null;
    }
  }

  record Absent(Path path) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      Node node = draft.find(path);
      return node == null
          ? null
          : Reply.Rejected.of(
              RejectionReason.NODE_EXISTS, path + " exists", node.stat().modifiedRevision());
    }
  }

  /** Requires the node's data to have this version. */
  record Version(Path path, int version) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      return compare(
          draft, path, Stat::version, version, RejectionReason.VERSION_CONFLICT, "has version");
    }
  }

  /** Requires the node's attributes to have this version, regardless of its data. */
  record AttributesVersion(Path path, int version) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      return compare(
          draft,
          path,
          Stat::attributesVersion,
          version,
          RejectionReason.VERSION_CONFLICT,
          "has attributes of version");
    }
  }

  /**
   * Requires the node to exist and to have, or not to have, an attribute. Unlike a guard on a
   * version, it holds however often the node was written. Needs {@link Feature#CONCURRENT_WRITES}.
   */
  record Attribute(Path path, String name, boolean present) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      Node node = draft.find(path);
      if (node == null) {
        return noNode(path);
      }
      return node.attributes().containsKey(name) == present
          ? null
          : Reply.Rejected.of(
              RejectionReason.VERSION_CONFLICT,
              path + (present ? " lacks" : " has") + " the attribute " + name);
    }
  }

  /** Requires that this revision last set the node's data or attributes. */
  record Modified(Path path, long revision) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      return compare(
          draft,
          path,
          Stat::modifiedRevision,
          revision,
          RejectionReason.REVISION_CONFLICT,
          "was last modified by revision");
    }
  }

  /** Requires that this revision created the node, which makes the revision a fencing token. */
  record Created(Path path, long revision) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      return compare(
          draft,
          path,
          Stat::createdRevision,
          revision,
          RejectionReason.REVISION_CONFLICT,
          "was created by revision");
    }
  }

  /**
   * Requires that the subtree has not changed after this revision. If the node does not exist, the
   * subtree of its nearest ancestor is checked.
   */
  record Unchanged(Path path, long sinceRevision) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      long actual = draft.tree().subtreeRevision(path);
      return actual <= sinceRevision
          ? null
          : Reply.Rejected.of(
              RejectionReason.SUBTREE_CHANGED,
              path + " changed at revision " + actual + ", after " + sinceRevision,
              actual);
    }
  }

  /** Requires the total size of the subtrees to be less than {@code bytes}. */
  record SubtreeBytesBelow(List<Path> paths, long bytes) implements Guard {
    public SubtreeBytesBelow {
      paths = List.copyOf(paths);
    }

    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      long actual = 0;
      for (Path each : paths) {
        Node node = draft.find(each);
        actual += node == null ? 0 : node.subtreeBytes();
      }
      return actual < bytes
          ? null
          : Reply.Rejected.of(
              RejectionReason.TOO_HEAVY,
              paths + " weigh " + actual + " bytes, not less than " + bytes,
              actual);
    }
  }

  /** Requires the subtree, including its root, to have fewer than {@code nodes} nodes. */
  record SubtreeNodesBelow(Path path, long nodes) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      Node node = draft.find(path);
      long actual = node == null ? 0 : node.subtreeNodes();
      return actual < nodes
          ? null
          : Reply.Rejected.of(
              RejectionReason.TOO_HEAVY,
              path + " has " + actual + " nodes, not fewer than " + nodes,
              actual);
    }
  }

  record SessionAlive(long session) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      return draft.session(session) == null ? noSession(session) : null;
    }
  }

  /** Requires the session to exist and to have this {@link Session#holder}. */
  record SessionHeld(long session, long holder) implements Guard {
    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      Session found = draft.session(session);
      if (found == null) {
        return noSession(session);
      }
      return found.holder() == holder
          ? null
          : Reply.Rejected.of(
              RejectionReason.SESSION_MOVED,
              "session " + Long.toHexString(session) + " is held by another connection now");
    }
  }

  /**
   * Requires the node to exist and its {@link Acl} to grant at least one of the permissions.
   *
   * @param principals all of the caller's identities
   */
  record Permitted(Path path, int permissions, List<Acl.Principal> principals) implements Guard {
    public Permitted {
      principals = List.copyOf(principals);
    }

    @Override
    public Reply.@Nullable Rejected check(Draft draft) {
      Node node = draft.find(path);
      if (node == null) {
        return noNode(path);
      }
      return Acl.of(node).permits(permissions, principals)
          ? null
          : Reply.Rejected.of(RejectionReason.NOT_PERMITTED, "the access control list of " + path);
    }
  }

  /** Returns the rejection of the first failing guard with its index, or null if all hold. */
  static Reply.@Nullable Rejected checkAll(List<Guard> guards, Draft draft) {
    for (int i = 0; i < guards.size(); i++) {
      Reply.@Nullable Rejected rejected = guards.get(i).check(draft);
      if (rejected != null) {
        return rejected.withIndex(i);
      }
    }
    return null;
  }

  /** Checks that the node exists and that a field of its stat has the expected value. */
  private static Reply.@Nullable Rejected compare(
      Draft draft,
      Path path,
      ToLongFunction<Stat> field,
      long expected,
      RejectionReason reason,
      String description) {
    Node node = draft.find(path);
    if (node == null) {
      return noNode(path);
    }
    long actual = field.applyAsLong(node.stat());
    return actual == expected
        ? null
        : Reply.Rejected.of(
            reason, path + " " + description + " " + actual + ", not " + expected, actual);
  }

  static Reply.Rejected noNode(Path path) {
    return Reply.Rejected.of(RejectionReason.NO_NODE, path + " does not exist");
  }

  static Reply.Rejected noSession(long session) {
    return Reply.Rejected.of(
        RejectionReason.NO_SESSION,
        "session " + Long.toHexString(session) + " does not exist or has ended");
  }
}
