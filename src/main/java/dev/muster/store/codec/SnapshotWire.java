package dev.muster.store.codec;

import static dev.muster.store.codec.CoreWire.ATTRIBUTES;
import static dev.muster.store.codec.CoreWire.FEATURE;
import static dev.muster.store.codec.CoreWire.SESSION_ID;
import static dev.muster.store.codec.CoreWire.STAT;
import static dev.muster.store.codec.Wire.BYTES;
import static dev.muster.store.codec.Wire.FIXED;
import static dev.muster.store.codec.Wire.INT;
import static dev.muster.store.codec.Wire.LONG;
import static dev.muster.store.codec.Wire.TEXT;
import static dev.muster.store.codec.Wire.list;
import static dev.muster.store.codec.Wire.record;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Node;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Session;
import dev.muster.store.core.Settings;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.core.Timeline;
import dev.muster.store.core.Timeline.Step;
import java.util.Comparator;
import java.util.List;
import org.pcollections.PSortedMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * The items of a snapshot, in order: a {@link #HEAD}, a count and the {@link #SESSION}s, a count
 * and the {@link #PROPOSER}s, and a {@link #NODE} for each tree node. Sessions and proposers are
 * sorted by key. Nodes are in pre-order, with siblings sorted by name.
 *
 * <p>Subtree totals, expirable paths and the sessions' ephemeral paths are derived from the tree
 * when reading. This keeps a snapshot small, and it cannot contradict itself.
 */
final class SnapshotWire {
  private SnapshotWire() {}

  /** A state without its tree, sessions and proposers. */
  record Head(long applied, long revision, long timeMillis, long chain, Settings settings) {
    static Head of(State state) {
      return new Head(
          state.applied(), state.revision(), state.timeMillis(), state.chain(), state.settings());
    }
  }

  record NamedProposer(String name, Proposer proposer) {}

  /** A node without its children, which follow it in the snapshot. */
  record NodeRecord(
      String name, Bytes data, PSortedMap<String, String> attributes, Stat stat, int children) {
    static NodeRecord of(String name, Node node) {
      return new NodeRecord(
          name, node.data(), node.attributes(), node.stat(), node.children().size());
    }
  }

  private static final Wire<Settings> SETTINGS_WITHOUT_TIMELINE =
      record(
          (features, budget) -> new Settings(TreePSet.from(features), budget),
          list(FEATURE).from(SnapshotWire::featuresByNumber),
          LONG.from(Settings::dataBudgetBytes));

  private static final Wire<Timeline> TIMELINE =
      record(
          Timeline::new,
          LONG.from(Timeline::offsetMillis),
          list(record(Step::new, LONG.from(Step::fromMillis), LONG.from(Step::toMillis)))
              .from(Timeline::steps));

  /** The timeline follows only if its feature is on, so older members can read all others. */
  static final Wire<Settings> SETTINGS =
      Wire.of(
          (out, settings) -> {
            SETTINGS_WITHOUT_TIMELINE.write(out, settings);
            if (settings.has(Feature.CLUSTER_CLOCK)) {
              TIMELINE.write(out, settings.timeline());
            }
          },
          in -> {
            Settings read = SETTINGS_WITHOUT_TIMELINE.read(in);
            return read.has(Feature.CLUSTER_CLOCK)
                ? new Settings(read.features(), read.dataBudgetBytes(), TIMELINE.read(in))
                : read;
          });

  static final Wire<Head> HEAD =
      record(
          Head::new,
          LONG.from(Head::applied),
          LONG.from(Head::revision),
          LONG.from(Head::timeMillis),
          FIXED.from(Head::chain),
          SETTINGS.from(Head::settings));

  /** A session in format 1, which has no holder. */
  static final Wire<Session> SESSION_V1 =
      record(
          (id, ttlMillis, owner, secret, openedMillis) ->
              new Session(id, ttlMillis, owner, secret, openedMillis, 0, TreePSet.empty()),
          SESSION_ID.from(Session::id),
          LONG.from(Session::ttlMillis),
          TEXT.from(Session::owner),
          BYTES.from(Session::secret),
          LONG.from(Session::openedMillis));

  /** A session without its ephemeral paths, which are derived from the tree. */
  static final Wire<Session> SESSION =
      Wire.of(
          (out, session) -> {
            SESSION_V1.write(out, session);
            out.fixed(session.holder());
          },
          in -> SESSION_V1.read(in).withHolder(in.fixed()));

  static final Wire<Proposer.EntryReplies> ENTRY_REPLIES =
      record(
          Proposer.EntryReplies::new,
          LONG.from(Proposer.EntryReplies::sequence),
          list(ReplyWire.REPLY).from(Proposer.EntryReplies::replies));

  static final Wire<NamedProposer> PROPOSER =
      record(
          (name, incarnation, sequence, recentReplies) ->
              new NamedProposer(
                  name, new Proposer(incarnation, sequence, TreePVector.from(recentReplies))),
          TEXT.from(NamedProposer::name),
          LONG.from(named -> named.proposer().incarnation()),
          LONG.from(named -> named.proposer().sequence()),
          list(ENTRY_REPLIES).from(named -> named.proposer().recentReplies()));

  static final Wire<NodeRecord> NODE =
      record(
          NodeRecord::new,
          TEXT.from(NodeRecord::name),
          BYTES.from(NodeRecord::data),
          ATTRIBUTES.from(NodeRecord::attributes),
          STAT.from(NodeRecord::stat),
          INT.from(NodeRecord::children));

  /** Sorts by the permanent numbers, so that reordering the enum does not change the encoding. */
  private static List<Feature> featuresByNumber(Settings settings) {
    return settings.features().stream().sorted(Comparator.comparingInt(Feature::number)).toList();
  }
}
