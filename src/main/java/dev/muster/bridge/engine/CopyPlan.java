package dev.muster.bridge.engine;

import dev.muster.bridge.engine.Entry.Role;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes that make the copies of one service on the target side match the originals on the
 * source side. A plan is a pure function of the two sides' instances, so it serves both directions,
 * and a new leader needs no state from the previous one.
 *
 * @param updates the copies that keep their id, address and port, but are out of date
 * @param removals the copies that no original needs, and the registrations that a process has left
 *     behind when it moved to the other region
 * @param additions the copies that are new, or that reuse the id of a copy at another address or
 *     port
 * @param unplaced the originals that get no copy, because all their possible ids are taken
 * @param unchanged the number of copies that are up to date
 */
record CopyPlan(
    List<Put> updates,
    List<Entry> removals,
    List<Put> additions,
    List<Entry> unplaced,
    int unchanged) {

  /**
   * A copy to write.
   *
   * @param replaced the bridge's own copy that has this id now, or null if there is none
   */
  record Put(String id, Entry original, OriginMark mark, @Nullable Entry replaced) {
    /**
     * Returns the original with the copy's id and mark. Fails if the mark makes the metadata exceed
     * a limit.
     */
    Entry copy() {
      return new Entry(
          id,
          mark.addTo(original.instance()),
          original.health(),
          original.drained(),
          Role.OWN_COPY,
          "",
          original.payload());
    }
  }

  /**
   * Plans a copy of each original on the source side, unless the target side already has an
   * instance at that address and port. Copies are never copied again, so bridges cannot form a
   * loop.
   *
   * @param mark returns the mark for an original's copy
   * @param ids returns the ids that an original's copy may have, in order of preference
   */
  static CopyPlan of(
      List<Entry> source,
      List<Entry> target,
      Function<Entry, OriginMark> mark,
      BiFunction<String, Instance, List<String>> ids) {
    List<Entry> originals =
        source.stream()
            .filter(Entry::isOriginal)
            .sorted(Comparator.comparing(Entry::id).thenComparing(Entry::endpoint))
            .toList();
    Planner planner = new Planner(adopting(target, originals), originals, mark, ids);
    // Originals that receive traffic are placed first, so that they win a contested id.
    planner.place(originals.stream().filter(Entry::isServing).toList());
    planner.place(originals.stream().filter(original -> !original.isServing()).toList());
    return new CopyPlan(
        planner.updates,
        Stream.concat(planner.unclaimed.values().stream(), planner.abandoned.stream()).toList(),
        planner.additions,
        planner.unplaced,
        planner.unchanged);
  }

  /**
   * Returns the target side with the unreachable copies of these originals as the bridge's own. If
   * two bridges join the same regions, the one that works thereby takes over from the other.
   */
  private static List<Entry> adopting(List<Entry> target, List<Entry> originals) {
    if (target.stream().noneMatch(entry -> entry.role() == Role.UNREACHABLE_COPY)) {
      return target;
    }
    Set<String> endpoints = originals.stream().map(Entry::endpoint).collect(Collectors.toSet());
    return target.stream()
        .map(copy ->
            copy.role() == Role.UNREACHABLE_COPY && endpoints.contains(copy.endpoint())
                ? new Entry(
                    copy.id(),
                    copy.instance(),
                    copy.health(),
                    copy.drained(),
                    Role.OWN_COPY,
                    "",
                    null)
                : copy)
        .toList();
  }

  /**
   * Plans without knowing the source side. The plan keeps the bridge's own copies that match the
   * predicate, and removes its other copies.
   */
  static CopyPlan retaining(List<Entry> target, Predicate<Entry> retain) {
    List<Entry> copies = target.stream().filter(entry -> entry.role() == Role.OWN_COPY).toList();
    List<Entry> removals = copies.stream().filter(retain.negate()).toList();
    return new CopyPlan(List.of(), removals, List.of(), List.of(), copies.size() - removals.size());
  }

  /** Returns a plan that keeps the copies whose originals are missing from the source side. */
  CopyPlan withoutRemovals() {
    return new CopyPlan(updates, List.of(), additions, unplaced, unchanged + removals.size());
  }

  /** Returns the plan for a source side that has only the changed originals. */
  CopyPlan removingOnly(Predicate<String> id) {
    List<Entry> named =
        removals.stream().filter(entry -> entry.isKept() || id.test(entry.id())).toList();
    return new CopyPlan(updates, named, additions, unplaced, unchanged);
  }

  boolean hasWrites() {
    return !updates.isEmpty() || !removals.isEmpty() || !additions.isEmpty();
  }

  /**
   * Assigns originals to copies. The copies that no original has claimed in the end are removed.
   */
  private static final class Planner {
    private final Function<Entry, OriginMark> mark;
    private final BiFunction<String, Instance, List<String>> ids;

    /** The bridge's own copies that no original has claimed yet, by id. */
    private final Map<String, Entry> unclaimed = new LinkedHashMap<>();

    private final Set<String> takenIds = new HashSet<>();

    /** The target side's originals and other bridges' copies, by address and port. */
    private final Map<String, List<Entry>> othersByEndpoint = new HashMap<>();

    private final List<Entry> abandoned = new ArrayList<>();
    private final List<Put> updates = new ArrayList<>();
    private final List<Put> additions = new ArrayList<>();
    private final List<Entry> unplaced = new ArrayList<>();
    private int unchanged;

    Planner(
        List<Entry> target,
        List<Entry> originals,
        Function<Entry, OriginMark> mark,
        BiFunction<String, Instance, List<String>> ids) {
      this.mark = mark;
      this.ids = ids;
      Set<List<String>> alive =
          target.stream().noneMatch(Entry::isKept)
              ? Set.of()
              : originals.stream()
                  .filter(original -> original.role() == Role.ORIGINAL)
                  .map(Planner::identity)
                  .collect(Collectors.toSet());
      for (Entry entry : target) {
        if (entry.role() == Role.OWN_COPY) {
          unclaimed.put(entry.id(), entry);
        } else if (entry.role() == Role.ABANDONED_COPY || hasMoved(entry, alive)) {
          // Its successor gets another id, so that the two writes can be sent in any order.
          takenIds.add(entry.id());
          abandoned.add(entry);
        } else {
          takenIds.add(entry.id());
          othersByEndpoint.computeIfAbsent(entry.endpoint(), key -> new ArrayList<>()).add(entry);
        }
      }
    }

    /**
     * Returns whether an instance has stopped its heartbeats because it sends them to the other
     * region. A whole service does so in a failover, which its old region takes for a mass failure.
     */
    private static boolean hasMoved(Entry entry, Set<List<String>> alive) {
      return entry.isKept() && alive.contains(identity(entry));
    }

    private static List<String> identity(Entry entry) {
      return List.of(entry.id(), entry.endpoint());
    }

    /**
     * Gives each of these originals its existing copy, or else a new one, unless it needs none.
     * They claim their existing copies first, so that a new copy cannot take an id that one of them
     * uses.
     */
    void place(List<Entry> originals) {
      List<Entry> withoutCopy = new ArrayList<>();
      for (Entry original : originals) {
        if (isOnTarget(original, other -> makesCopyRedundant(other, original))) {
          continue;
        }
        Entry copy = findCopy(original);
        if (copy == null) {
          withoutCopy.add(original);
        } else {
          keepCopy(copy, original);
        }
      }
      // Another bridge's copy prevents a new copy, unless only the new one would receive traffic.
      // It never displaces an existing copy, because both bridges could then remove theirs at once.
      // A copy between regions follows the same original, and at most lags, so it always prevents
      // one.
      for (Entry original : withoutCopy) {
        if (!isOnTarget(
            original,
            other ->
                other.role() == Role.REGION_COPY || other.isServing() || !original.isServing())) {
          addCopy(original);
        }
      }
    }

    /**
     * Returns whether an instance at the original's address and port stands for the same process on
     * the target side. A dead registration does not stand for an original that receives traffic.
     */
    private static boolean makesCopyRedundant(Entry other, Entry original) {
      return other.role() == Role.ORIGINAL
          || (other.role() == Role.DEAD_ORIGINAL && !original.isServing());
    }

    /**
     * Returns whether an instance at the original's address and port, other than an own copy,
     * matches.
     */
    private boolean isOnTarget(Entry original, Predicate<Entry> test) {
      return othersByEndpoint.getOrDefault(original.endpoint(), List.of()).stream().anyMatch(test);
    }

    /**
     * Returns the unclaimed copy with one of the original's ids and its address and port, or null.
     */
    private @Nullable Entry findCopy(Entry original) {
      for (String id : ids.apply(original.id(), original.instance())) {
        Entry copy = unclaimed.get(id);
        if (copy != null && copy.endpoint().equals(original.endpoint())) {
          return copy;
        }
      }
      return null;
    }

    /**
     * Claims an existing copy, and plans an update if its mark differs or if only one of the two
     * receives traffic. Other fields are not compared, because registries drop some of them. The
     * digest in the mark shows whether the original has changed.
     */
    private void keepCopy(Entry copy, Entry original) {
      unclaimed.remove(copy.id());
      takenIds.add(copy.id());
      OriginMark wanted = mark.apply(original);
      if (wanted.equals(OriginMark.of(copy.instance()))
          && copy.isServing() == original.isServing()) {
        unchanged++;
      } else {
        updates.add(new Put(copy.id(), original, wanted, copy));
      }
    }

    /**
     * Plans a new copy under the first id that is not taken. It replaces an unclaimed copy with
     * that id.
     */
    private void addCopy(Entry original) {
      for (String id : ids.apply(original.id(), original.instance())) {
        if (takenIds.add(id)) {
          additions.add(new Put(id, original, mark.apply(original), unclaimed.remove(id)));
          return;
        }
      }
      unplaced.add(original);
    }
  }
}
