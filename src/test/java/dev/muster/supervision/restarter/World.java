package dev.muster.supervision.restarter;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The truth about one small application, beside the two numbers that Muster keeps about it. A step
 * changes a copy. Worlds are equal if they differ only in the order of their pods.
 */
final class World {
  enum Phase {
    STARTING,
    /** It cannot be scheduled, and never starts. */
    UNSCHEDULED,
    YOUNG,
    /** It has served for 30 s. */
    STEADY,
    /** It was steady, and has failed since. */
    SHAKEN
  }

  enum Trait {
    NONE,
    NOT_OPTED_IN,
    /** It fails with any content, and so do its successors. */
    SICK,
    /** It is unready, but answers requests. */
    MAIL_DOWN,
    /** It has crashed, but Muster still sees it. */
    DEAD
  }

  enum Content {
    GOOD,
    BAD,
    CANNOT_START
  }

  /** A pod. It is replaced if a deployment is going to delete it. */
  record Pod(Phase phase, int content, Trait trait, boolean hasPermit, boolean isReplaced) {
    static final Pod NEW = new Pod(Phase.STARTING, 0, Trait.NONE, false, false);

    boolean runs() {
      return phase.compareTo(Phase.YOUNG) >= 0;
    }

    Pod in(Phase next) {
      return new Pod(next, content, trait, hasPermit, isReplaced);
    }

    Pod with(Trait other) {
      return new Pod(phase, content, other, hasPermit, isReplaced);
    }

    Pod withPermit(boolean has) {
      return new Pod(phase, content, trait, has, isReplaced);
    }

    /** Returns the next attempt in the same place. */
    Pod ended(Phase next) {
      return new Pod(next, 0, trait, false, isReplaced);
    }

    Pod startedOn(int other) {
      return new Pod(Phase.YOUNG, other, trait, false, isReplaced);
    }
  }

  private static final Comparator<Pod> ORDER =
      Comparator.comparing(Pod::phase)
          .thenComparingInt(Pod::content)
          .thenComparing(Pod::trait)
          .thenComparing(Pod::hasPermit)
          .thenComparing(Pod::isReplaced);

  List<Pod> pods = new ArrayList<>();
  List<Content> contents = new ArrayList<>(List.of(Content.GOOD));
  List<String> events = new ArrayList<>();
  int intended;
  int desired;
  boolean isOutage;

  /** The desired number of pods, as far as that many have worked since the last acceptance. */
  int floor;

  /** The exits for content that cannot work now. */
  int wasted;

  int size;
  int pending;

  /** Returns a changed copy, in which Muster has seen what there is to see. */
  World after(Consumer<World> change) {
    return distorted(change.andThen(World::settle));
  }

  /** Returns a changed copy. */
  World distorted(Consumer<World> change) {
    var next = new World();
    next.pods = new ArrayList<>(pods);
    next.contents = new ArrayList<>(contents);
    next.events = new ArrayList<>(events);
    next.intended = intended;
    next.desired = desired;
    next.isOutage = isOutage;
    next.floor = floor;
    next.wasted = wasted;
    next.size = size;
    next.pending = pending;
    change.accept(next);
    return next;
  }

  /** The size does not rise in the seconds before a crash is noticed. */
  private void settle() {
    pods.replaceAll(pod -> pod.phase == Phase.STEADY && !works(pod) ? pod.in(Phase.SHAKEN) : pod);
    pods.sort(ORDER);
    events.sort(null);
    size = Math.max(size, hasUnnoticedCrash() ? 0 : count(this::works));
    boolean isChanging = hasUnnoticedCrash() || count(Pod::isReplaced) > 0;
    floor = Math.min(desired, Math.max(floor, isChanging ? 0 : count(this::works)));
  }

  boolean works(Pod pod) {
    return pod.runs()
        && contents.get(pod.content) == Content.GOOD
        && pod.trait != Trait.SICK
        && !isOutage;
  }

  boolean isReady(Pod pod) {
    return works(pod) && pod.trait != Trait.MAIL_DOWN;
  }

  boolean isOutdated(Pod pod) {
    return pod.runs() && pod.content != intended && pod.trait != Trait.NOT_OPTED_IN;
  }

  boolean hasUnnoticedCrash() {
    return count(pod -> pod.trait == Trait.DEAD) > 0;
  }

  int count(Predicate<Pod> filter) {
    return (int) pods.stream().filter(filter).count();
  }

  /** Returns the distinct pods that exist and match a filter. */
  List<Pod> select(Predicate<Pod> filter) {
    return pods.stream().filter(pod -> pod.trait != Trait.DEAD).filter(filter).distinct().toList();
  }

  /** Returns the pods that a controller may delete: the unready ones, if there are any. */
  List<Pod> victims(Predicate<Pod> filter) {
    List<Pod> unready = select(filter.and(pod -> pod.hasPermit || !works(pod)));
    return unready.isEmpty() ? select(filter) : unready;
  }

  void swap(Pod pod, Pod... others) {
    pods.remove(pod);
    pods.addAll(List.of(others));
  }

  /** A new, ready, updated process ends one exit when it passes or leaves in order. */
  void repay(Pod pod) {
    if (pod.phase == Phase.YOUNG && isReady(pod) && pod.content == intended) {
      pending = Math.max(0, pending - 1);
    }
  }

  void leave(Pod pod, Pod... others) {
    repay(pod);
    size = Math.max(0, size - (works(pod) ? 1 : 0));
    swap(pod, others);
  }

  void intend(int content) {
    intended = content;
    pending = 0;
    wasted = 0;
  }

  /** Takes the application as it is. */
  void accept() {
    size = count(this::works);
    pending = 0;
    floor = 0;
    wasted = 0;
  }

  private List<Object> fields() {
    return List.of(
        pods, contents, events, intended, desired, isOutage, floor, wasted, size, pending);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof World world && fields().equals(world.fields());
  }

  @Override
  public int hashCode() {
    return fields().hashCode();
  }
}
