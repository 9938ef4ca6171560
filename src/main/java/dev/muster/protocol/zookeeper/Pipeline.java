package dev.muster.protocol.zookeeper;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers one client's requests in the order in which they came, however long each takes. Writes
 * are on their way together, but not past a request that has to see the newest state when its turn
 * comes: it would see what was asked for later. All but {@link Turn#ready} is called on the
 * connection's event loop.
 */
final class Pipeline {
  private final Runnable wake;
  private final ServerStats figures;

  /** What is on its way, or waits to be answered. */
  private final Deque<Turn> turns = new ArrayDeque<>();

  /** What comes behind a read that waits. */
  private final Deque<Turn> later = new ArrayDeque<>();

  /** How many wait, or are on their way, that no later write may overtake. */
  private int barriers;

  /** How many of those in turn take time. */
  private int started;

  /**
   * @param wake has {@link #proceed} called soon; from any thread
   */
  Pipeline(Runnable wake, ServerStats figures) {
    this.wake = wake;
    this.figures = figures;
  }

  /** Begins what takes time, and says by {@link Turn#ready} when it is done. */
  interface Start {
    void begin(Turn turn);
  }

  /** One request's place in the order. */
  final class Turn {
    private final long sinceNanos = System.nanoTime();
    private final @Nullable Start start;
    private volatile @Nullable Runnable answer;

    private final boolean isBarrier;

    private Turn(boolean isBarrier, @Nullable Start start, @Nullable Runnable answer) {
      this.isBarrier = isBarrier;
      this.start = start;
      this.answer = answer;
    }

    /** The request can be answered, when all before it are. Any thread. */
    void ready(Runnable newAnswer) {
      answer = newAnswer;
      wake.run();
    }
  }

  /** A request that is answered from what is there when all before it are answered. */
  void read(Runnable answer) {
    read(true, answer);
  }

  /**
   * As {@link #read}, for one that later writes may overtake, since it can be answered from how
   * things were before them: see {@link #isOvertaken}.
   */
  void readAside(Runnable answer) {
    read(false, answer);
  }

  private void read(boolean isBarrier, Runnable answer) {
    if (turns.isEmpty()) {
      answer.run();
      figures.answered(0);
    } else {
      add(new Turn(isBarrier, null, answer));
    }
  }

  /** Whether requests that came after the one that is being answered are on their way. */
  boolean isOvertaken() {
    return started > 0;
  }

  /** A request that takes time, such as a write. */
  void write(Start start) {
    add(new Turn(false, start, null));
  }

  /** As {@link #write}, for one that tells how things are: no later write may have happened. */
  void sync(Start start) {
    add(new Turn(true, start, null));
  }

  private void add(Turn turn) {
    figures.outstanding(1);
    if (later.isEmpty() && mayEnter(turn)) {
      enter(turn);
    } else {
      later.add(turn);
    }
  }

  private boolean mayEnter(Turn turn) {
    return barriers == 0 || turn.isBarrier || turn.start == null;
  }

  private void enter(Turn turn) {
    turns.add(turn);
    barriers += turn.isBarrier ? 1 : 0;
    if (turn.start != null) {
      started++;
      turn.start.begin(turn);
    }
  }

  /**
   * Answers what can be answered as long as there is room for it, and begins what had to wait for
   * that.
   */
  void proceed(BooleanSupplier hasRoom) {
    for (Turn first = turns.peek(); first != null && hasRoom.getAsBoolean(); first = turns.peek()) {
      Runnable answer = first.answer;
      if (answer == null) {
        return;
      }
      turns.remove();
      started -= first.start == null ? 0 : 1;
      figures.outstanding(-1);
      answer.run();
      figures.answered(System.nanoTime() - first.sinceNanos);
      barriers -= first.isBarrier ? 1 : 0;
      while (!later.isEmpty() && mayEnter(later.peek())) {
        enter(later.remove());
      }
    }
  }

  /** Nobody waits for the answers any more. */
  void abandon() {
    figures.outstanding(-size());
    turns.clear();
    later.clear();
  }

  /** Whether {@link #proceed} has something to answer. */
  boolean isReady() {
    Turn first = turns.peek();
    return first != null && first.answer != null;
  }

  /** Whether nothing is on its way. */
  boolean isIdle() {
    return turns.isEmpty() && later.isEmpty();
  }

  int size() {
    return turns.size() + later.size();
  }
}
