package dev.muster.store.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The replicated state at one log position. It is immutable, so any thread can read it as a
 * consistent snapshot without locking.
 *
 * @param applied the position of the last applied log entry
 * @param revision increases with each command that changes something
 * @param timeMillis the cluster's time at the last applied entry. Only a step of the {@link
 *     Timeline} moves it backwards
 * @param chain a running hash of all applied entries and their effects; nodes with the same {@code
 *     applied} and different hashes have diverged
 */
public record State(
    long applied,
    long revision,
    long timeMillis,
    Tree tree,
    PSortedMap<Long, Session> sessions,
    PSortedMap<String, Proposer> proposers,
    Settings settings,
    long chain) {

  public static final State EMPTY =
      new State(0, 0, 0, Tree.EMPTY, TreePMap.empty(), TreePMap.empty(), Settings.DEFAULT, 0);

  /**
   * Applies a log entry. This is the only state transition, and it uses no clock, randomness or
   * I/O. An exception is a bug and stops the node.
   *
   * @param position the entry's log position; positions increase, with gaps for Raft's own entries
   */
  public ApplyResult apply(long position, Entry entry) {
    if (position <= applied) {
      throw new IllegalArgumentException(
          "Cannot apply entry " + position + " after entry " + applied + ".");
    }
    Proposer known = proposers.get(entry.proposer());
    Proposer.Verdict verdict = Proposer.classify(known, entry);
    if (verdict != Proposer.Verdict.APPLIED) {
      long newChain = ChainHash.mixVerdict(chain, position, entry, verdict);
      return new ApplyResult(
          new State(position, revision, timeMillis, tree, sessions, proposers, settings, newChain),
          verdict,
          List.of(),
          List.of(),
          List.of());
    }
    State next =
        new State(
            position,
            revision,
            Math.max(timeMillis, entry.timeMillis() + settings.timeline().offsetMillis()),
            tree,
            sessions,
            proposers,
            settings,
            chain);
    List<Reply> replies = new ArrayList<>(entry.commands().size());
    List<State> states = new ArrayList<>(entry.commands().size());
    List<Event> events = new ArrayList<>();
    for (Command command : entry.commands()) {
      Draft draft = new Draft(next, entry.timeMillis());
      Reply reply = command.applyTo(draft);
      if (reply instanceof Reply.Done) {
        next = draft.toState();
        events.addAll(draft.events());
        replies.add(reply);
      } else {
        replies.add(((Reply.Rejected) reply).withRevision(next.revision()));
      }
      states.add(next);
    }
    return new ApplyResult(
        next.withProposers(
            Proposer.putAndEvict(
                proposers, entry.proposer(), Proposer.afterApplying(known, entry, replies)),
            ChainHash.mixEffects(chain, position, entry, next, replies, events)),
        verdict,
        replies,
        states,
        events);
  }

  /**
   * Returns the first state of a cluster that is restored from this one. Nodes keep their
   * revisions, which still identify the same content. All sessions end, because their locks may
   * have been granted to others since.
   *
   * @param firstRevision higher than any revision issued so far
   * @param changes become part of the first revision, whatever the data budget. None may be
   *     rejected
   */
  public State restoredAt(long position, long firstRevision, Change... changes) {
    Settings unlimited = settings.withDataBudget(Long.MAX_VALUE);
    Draft draft = new Draft(withChanges(firstRevision - 1, timeMillis, tree, sessions, unlimited));
    sessions.keySet().forEach(draft::closeSession);
    for (Change change : changes) {
      Reply.@Nullable Rejected rejected = change.applyTo(draft);
      if (rejected != null) {
        throw new IllegalArgumentException(rejected.toString());
      }
    }
    Node root = draft.tree().root();
    Node marked =
        root.withContent(root.data(), root.attributes(), root.stat().recreated(firstRevision));
    return new State(
        position,
        firstRevision,
        timeMillis,
        new Tree(marked, draft.tree().expirable(), draft.tree().instances()),
        TreePMap.empty(),
        TreePMap.empty(),
        settings,
        chain);
  }

  /** Returns the first revision after the latest restore from a backup, or 0 if there was none. */
  public long restoredRevision() {
    return tree.root().stat().createdRevision();
  }

  /**
   * Returns a copy in which an existing node is replaced. The copy is a view for one reader, and no
   * entry may be applied to it.
   */
  public State withView(Path path, Node node) {
    return withChanges(
        revision, timeMillis, tree.with(path, node, revision, timeMillis), sessions, settings);
  }

  /** Returns the stamp of an entry that leaves the time unchanged. */
  public long steadyMillis() {
    return timeMillis - settings.timeline().offsetMillis();
  }

  /** Returns how long the cluster had run since a stored time when it reached this state. */
  public long ageMillis(long thenMillis) {
    return settings.timeline().ageMillis(thenMillis, timeMillis);
  }

  /**
   * Returns the current time for code that has only a state: the caller's clock, limited to the
   * period in which this can be the newest state.
   */
  public long plausibleMillis(long clockMillis) {
    return settings.has(Feature.CLUSTER_CLOCK)
        ? Math.max(
            timeMillis,
            Math.min(
                clockMillis, timeMillis + Timeline.IDLE_MILLIS_MAX + Timeline.TOLERANCE_MILLIS))
        : clockMillis;
  }

  State withChanges(
      long newRevision,
      long newTimeMillis,
      Tree newTree,
      PSortedMap<Long, Session> newSessions,
      Settings newSettings) {
    return new State(
        applied, newRevision, newTimeMillis, newTree, newSessions, proposers, newSettings, chain);
  }

  private State withProposers(PSortedMap<String, Proposer> newProposers, long newChain) {
    return new State(
        applied, revision, timeMillis, tree, sessions, newProposers, settings, newChain);
  }
}
