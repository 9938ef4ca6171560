package dev.muster.store.codec;

import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;

/**
 * Joins a snapshot's sessions with their ephemeral nodes, which follow in an unrelated order. Uses
 * primitive arrays: with a million sessions, maps of objects spend most of a restart on cache
 * misses and garbage collection.
 */
final class SessionTable {
  private static final int NONE = -1;

  private final List<Session> sessions;
  private final long[] ids;
  private final List<Path> paths = new ArrayList<>();

  /** For each session, the index of its last path. */
  private final int[] lastPathIndex;

  /** For each path, the index of the same session's previous one. */
  private int[] previousPathIndex = new int[16];

  /** Takes sessions that are sorted by id. */
  SessionTable(List<Session> sessions) {
    this.sessions = sessions;
    this.ids = sessions.stream().mapToLong(Session::id).toArray();
    this.lastPathIndex = new int[ids.length];
    Arrays.fill(lastPathIndex, NONE);
  }

  /** Adds a node to its session. Returns false if there is no such session. */
  boolean addEphemeral(long session, Path path) {
    int index = Arrays.binarySearch(ids, session);
    if (index < 0) {
      return false;
    }
    if (paths.size() == previousPathIndex.length) {
      previousPathIndex = Arrays.copyOf(previousPathIndex, 2 * previousPathIndex.length);
    }
    previousPathIndex[paths.size()] = lastPathIndex[index];
    lastPathIndex[index] = paths.size();
    paths.add(path);
    return true;
  }

  PSortedMap<Long, Session> toMap() {
    SortedMapBuilder<Long, Session> builder = new SortedMapBuilder<>(ids.length);
    for (int index = 0; index < ids.length; index++) {
      Session session = sessions.get(index);
      PSortedSet<Path> owned = session.ephemerals();
      for (int path = lastPathIndex[index]; path != NONE; path = previousPathIndex[path]) {
        owned = owned.plus(paths.get(path));
      }
      builder.add(ids[index], session.withEphemerals(owned));
    }
    return builder.toMap();
  }
}
