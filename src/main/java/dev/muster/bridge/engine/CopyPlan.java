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
import org.jspecify.annotations.Nullable;

/**
 * The writes that make one side's copies of a service match the other side's originals. Both
 * directions use this pure function of two lists, so a new leader needs nothing from the old one.
 *
 * @param updates of copies that keep their address and port
 * @param additions the other copies to put
 * @param unplaced the originals for whose copies no id is free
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
   * @param replaced the bridge's copy that has the id now, if any
   */
  record Put(String id, Entry original, OriginMark mark, @Nullable Entry replaced) {
    /** Returns the copy. Throws if the mark does not fit into the metadata. */
    Entry copy() {
      return new Entry(id, mark.addTo(original.instance()), original.health(), Role.OWN_COPY, "");
    }
  }

  /**
   * Plans the copies on the target side.
   *
   * @param mark returns the mark for an original's copy
   * @param ids returns the ids that an original's copy may have, best first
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
    Planner planner = new Planner(target, mark, ids);
    // Serving instances choose their ids first.
    planner.place(originals.stream().filter(Entry::isServing).toList());
    planner.place(originals.stream().filter(original -> !original.isServing()).toList());
    return new CopyPlan(
        planner.updates,
        List.copyOf(planner.unclaimed.values()),
        planner.additions,
        planner.unplaced,
        planner.unchanged);
  }

  /** Plans without the source side: keeps the copies that pass a test, and removes the others. */
  static CopyPlan retaining(List<Entry> target, Predicate<Entry> retain) {
    List<Entry> copies = target.stream().filter(entry -> entry.role() == Role.OWN_COPY).toList();
    List<Entry> removals = copies.stream().filter(retain.negate()).toList();
    return new CopyPlan(List.of(), removals, List.of(), List.of(), copies.size() - removals.size());
  }

  boolean hasWrites() {
    return !updates.isEmpty() || !removals.isEmpty() || !additions.isEmpty();
  }

  private static final class Planner {
    private final Function<Entry, OriginMark> mark;
    private final BiFunction<String, Instance, List<String>> ids;

    /** The bridge's copies, by id, that no original has claimed yet. */
    private final Map<String, Entry> unclaimed = new LinkedHashMap<>();

    private final Set<String> takenIds = new HashSet<>();
    private final Map<String, List<Entry>> othersByEndpoint = new HashMap<>();
    private final List<Put> updates = new ArrayList<>();
    private final List<Put> additions = new ArrayList<>();
    private final List<Entry> unplaced = new ArrayList<>();
    private int unchanged;

    Planner(
        List<Entry> target,
        Function<Entry, OriginMark> mark,
        BiFunction<String, Instance, List<String>> ids) {
      this.mark = mark;
      this.ids = ids;
      for (Entry entry : target) {
        if (entry.role() == Role.OWN_COPY) {
          unclaimed.put(entry.id(), entry);
        } else {
          takenIds.add(entry.id());
          othersByEndpoint.computeIfAbsent(entry.endpoint(), key -> new ArrayList<>()).add(entry);
        }
      }
    }

    void place(List<Entry> originals) {
      List<Entry> withoutCopy = new ArrayList<>();
      for (Entry original : originals) {
        if (!isOnTarget(original, other -> hides(other, original)) && !keepCopy(original)) {
          withoutCopy.add(original);
        }
      }
      // Another bridge's copy only prevents a new one. Otherwise both bridges could give way.
      for (Entry original : withoutCopy) {
        if (!isOnTarget(original, other -> other.isServing() || !original.isServing())) {
          addCopy(original);
        }
      }
    }

    private static boolean hides(Entry other, Entry original) {
      return other.role() == Role.ORIGINAL
          || (other.role() == Role.DEAD_ORIGINAL && !original.isServing());
    }

    private boolean isOnTarget(Entry original, Predicate<Entry> test) {
      return othersByEndpoint.getOrDefault(original.endpoint(), List.of()).stream().anyMatch(test);
    }

    private boolean keepCopy(Entry original) {
      for (String id : ids.apply(original.id(), original.instance())) {
        Entry copy = unclaimed.get(id);
        if (copy != null && copy.endpoint().equals(original.endpoint())) {
          unclaimed.remove(id);
          takenIds.add(id);
          OriginMark wanted = mark.apply(original);
          if (wanted.equals(OriginMark.of(copy.instance()))
              && copy.isServing() == original.isServing()) {
            unchanged++;
          } else {
            updates.add(new Put(id, original, wanted, copy));
          }
          return true;
        }
      }
      return false;
    }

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
