package dev.muster.config.restart;

import dev.muster.config.JsonRecords;
import dev.muster.config.NodeCache;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessLimits;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.history.Releases;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A namespace's restarts in one state. Below {@code /muster/restarts/{namespace}} are its pause, a
 * {@link Consent} for each process and a {@link RestartRecord} for each application and profile.
 */
public record Restarts(State state, String namespace) {
  public static final Path ALL = Path.of("/muster/restarts");

  private static final String CONSENTS_FOLDER = "consents";
  private static final String RECORDS_FOLDER = "applications";

  private static final NodeCache<Consent.Stored> CONSENTS =
      new NodeCache<>(
          Heap.scaled(ProcessLimits.PENDING_MAX),
          node -> JsonRecords.decode(node.data(), Consent.Stored.class));
  private static final NodeCache<RestartRecord> RECORDS =
      new NodeCache<>(
          Heap.scaled(ProcessLimits.PENDING_MAX),
          node -> JsonRecords.decode(node.data(), RestartRecord.class));

  /** Why all restarts of a namespace are paused. The names are stored. */
  public enum Pause {
    OPERATOR,
    RESTORE,
    FAILOVER;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  Path pausePath() {
    return path(namespace).child("paused");
  }

  public Path consentsPath() {
    return path(namespace).child(CONSENTS_FOLDER);
  }

  public Path consentsPath(String application) {
    return consentsPath().child(Segments.encode(application));
  }

  /** A prefix makes any name a valid segment. */
  public Path consentPath(String application, String client) {
    return consentsPath(application).child("c" + Segments.encode(client));
  }

  private Path recordsPath() {
    return path(namespace).child(RECORDS_FOLDER);
  }

  public Path recordsPath(String application) {
    return recordsPath().child(Segments.encode(application));
  }

  public Path recordPath(Cohort cohort) {
    return recordsPath(cohort.application()).child("p" + Segments.encode(cohort.profiles()));
  }

  /** Returns null unless the restarts are paused. */
  public @Nullable Pause paused() {
    Node node = state.tree().find(pausePath());
    return node == null ? null : Pause.valueOf(node.data().utf8());
  }

  /** Returns the changes that pause the restarts. */
  public List<Change> pause(Pause cause) {
    return put(pausePath(), Bytes.utf8(cause.name()));
  }

  public Consent.@Nullable Stored consent(String application, String client) {
    Node node = below(CONSENTS_FOLDER, application).get("c" + Segments.encode(client));
    return node == null ? null : CONSENTS.get(node);
  }

  /** Returns the applications of which a process has consented. It may have ended recently. */
  public List<String> applications() {
    return state.tree().children(consentsPath()).entrySet().stream()
        .filter(each -> !each.getValue().children().isEmpty())
        .map(each -> Segments.decode(each.getKey()))
        .toList();
  }

  /** Returns the records, sorted by application and profiles. */
  public List<RestartRecord> records() {
    return state.tree().children(recordsPath()).values().stream()
        .flatMap(application -> application.children().values().stream())
        .map(RECORDS::get)
        .toList();
  }

  public List<RestartRecord> records(String application) {
    return below(RECORDS_FOLDER, application).values().stream().map(RECORDS::get).toList();
  }

  /** Builds no path: trials ask for every process in every round, and about any name. */
  private Map<String, Node> below(String folder, String application) {
    Node own = state.tree().children(ALL).get(namespace);
    Node parent = own == null ? null : own.child(folder);
    Node node = parent == null ? null : parent.child(Segments.encode(application));
    return node == null ? Map.of() : node.children();
  }

  public @Nullable RestartRecord find(Cohort cohort) {
    for (Node node : below(RECORDS_FOLDER, cohort.application()).values()) {
      RestartRecord record = RECORDS.get(node);
      if (record.cohort().equals(cohort)) {
        return record;
      }
    }
    return null;
  }

  /** Returns when a record was created, which is the opt-in, and when it last changed. */
  public Stat stat(RestartRecord record) {
    return Objects.requireNonNull(state.tree().find(recordPath(record.cohort()))).stat();
  }

  /** Returns whether Muster restarts a process if it needs that, so that no person has to. */
  public boolean manages(Cohort cohort, String client) {
    RestartRecord record = find(cohort);
    return record != null
        && record.progress().stage() != Stage.MANUAL
        && consent(cohort.application(), client) != null;
  }

  /**
   * Returns those of an application's processes that are the only one with their profiles, and that
   * Muster may restart all the same.
   */
  public Stream<ClientProcess> singles(String application, List<ClientProcess> processes) {
    return processes.stream()
        .filter(each -> !each.isEnded() && !each.identity().isReader())
        .collect(Collectors.groupingBy(this::profiles))
        .values()
        .stream()
        .filter(group -> group.size() == 1)
        .map(group -> group.get(0))
        .filter(only -> {
          Consent.Stored stored = consent(application, only.client());
          return stored != null && stored.consent().single();
        });
  }

  private Optional<List<String>> profiles(ClientProcess process) {
    return process
        .readings()
        .flatMap(each -> Stream.ofNullable(each.spec(namespace)))
        .findFirst()
        .map(spec -> spec.profiles());
  }

  /** Returns whether a run of a process holds a permit, and may use it. */
  public boolean permits(String application, String client, String run) {
    return paused() == null
        && records(application).stream()
            .flatMap(each -> each.permits().stream())
            .anyMatch(permit -> permit.covers(client, run));
  }

  /**
   * Returns whether a process may stop asking for a permit until its configuration changes. Its
   * consent must be stored, and its application must have nothing to restart. None of its files may
   * be in a bake time, because a retest can restart a process whose configuration stays the same.
   */
  public boolean isQuiet(String application, String client) {
    return consent(application, client) != null
        && records(application).stream().allMatch(each -> each.progress().stage() == Stage.IDLE)
        && (state.tree().children(Bake.path(namespace)).isEmpty() || !readsBakingItem(client));
  }

  private boolean readsBakingItem(String client) {
    return ProcessRecord.nodesOf(state, namespace, client)
        .flatMap(node -> ProcessRecord.of(node).readings().values().stream())
        .flatMap(reading -> reading.revisions().keySet().stream())
        .flatMap(item -> Stream.ofNullable(Releases.latest(state, namespace, item)))
        .flatMap(release -> Stream.ofNullable(Bake.find(state, namespace, release)))
        .anyMatch(bake -> bake.outcome() == Bake.Outcome.BAKING);
  }

  /** Returns a guard that a node is the same as in this state, or still missing. */
  public Guard unchanged(Path path) {
    Node node = state.tree().find(path);
    return node == null
        ? new Guard.Absent(path)
        : new Guard.Modified(path, node.stat().modifiedRevision());
  }

  /** Returns the changes that store a record, unless it has changed since this state. */
  public List<Change> store(RestartRecord record) {
    Path path = recordPath(record.cohort());
    List<Change> changes = put(path, JsonRecords.encode(record));
    changes.add(0, new Change.Require(unchanged(path)));
    return changes;
  }

  List<Change> put(Path path, Bytes data) {
    return new ArrayList<>(
        List.of(
            new Change.Require(new Guard.Exists(NamespaceNodes.path(namespace))),
            new Change.Ensure(path.parent(), NodeLifetime.container()),
            new Change.Put(path, data, TreePMap.empty())));
  }
}
