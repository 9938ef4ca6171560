package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivery status: which client received which revision of an item, and with what result. Each
 * node's {@link DeliveryRecorder} writes its own pages at {@code
 * /muster/deliveries/{namespace}/{item}/{node}/p{number}}, with one line per {@link
 * DeliveryRecord}.
 *
 * <p>Records are retained for a day, even if the client is gone, unless the {@link DeliveryQuota}
 * runs short. A page's expiry creates a revision, so watchers are notified.
 */
public final class Deliveries {
  public static final Path ALL = NamespaceNodes.DELIVERIES;

  private static final int USUAL_LINE_CHARS = 64;

  private static final Comparator<DeliveryRecord> BY_CLIENT_AND_TIME =
      Comparator.comparing(DeliveryRecord::client).thenComparingLong(DeliveryRecord::millis);

  private Deliveries() {}

  public enum Result {
    /** Sent to the client, which has not reported a result. */
    RECEIVED,
    /** The client uses the values, except for those that it overrides. */
    APPLIED,
    /** The client found the values valid, but uses some of them only after its next restart. */
    NEEDS_RESTART,
    FAILED;

    private static final List<Result> ALL = List.of(values());

    private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');

    public String text() {
      return text;
    }

    /** Returns the result whose text is at an offset of a line. Throws if there is none. */
    private static Result at(String line, int offset) {
      for (int i = 0; i < ALL.size(); i++) {
        if (line.startsWith(ALL.get(i).text, offset)) {
          return ALL.get(i);
        }
      }
      throw new IllegalArgumentException("A delivery record has an unknown result.");
    }
  }

  /** Why a revision has failed at a client. Decide by this, and never by the failure's text. */
  public enum FailureKind {
    /** The result is not {@link Result#FAILED}. */
    NONE,
    /** The client has refused the content. */
    REJECTED,
    /** The process could not start. The content may or may not be the cause. */
    FAILED_START;

    /**
     * Marks a failed start in a report without {@code failedStart}, as 0.10.0's clients send it.
     */
    private static final String FAILED_START_PREFIX = "The application failed to start";

    private static FailureKind of(Result result, String failure) {
      if (result != Result.FAILED) {
        return NONE;
      }
      return failure.startsWith(FAILED_START_PREFIX) ? FAILED_START : REJECTED;
    }
  }

  /**
   * The status of one revision at one client.
   *
   * @param failure why it could not be applied, for people to read; empty unless it failed
   * @param millis when the client last received it
   */
  public record DeliveryRecord(
      String client,
      long revision,
      Result result,
      FailureKind failureKind,
      String failure,
      UnusedKeys keys,
      long millis) {
    /**
     * Precedes the time in the line of a failed start, where it parses as the number's sign. A line
     * without it is classified by its reason.
     */
    private static final String FAILED_START_MARK = "+";

    public static final String REDACTED_REASON =
        "The reason is not stored because it may contain a secret.";

    /** Creates a record, and classifies a failure by the reason that the client has sent. */
    public DeliveryRecord(
        String client, long revision, Result result, String failure, UnusedKeys keys, long millis) {
      this(client, revision, result, FailureKind.of(result, failure), failure, keys, millis);
    }

    public DeliveryRecord(
        String client, long revision, Result result, String failure, long millis) {
      this(client, revision, result, failure, UnusedKeys.NONE, millis);
    }

    public boolean isOverridden() {
      return result == Result.APPLIED && keys.overridesChange();
    }

    /** Creates a record from a client's report. A failure reason is shortened to one line. */
    static DeliveryRecord of(String client, long revision, @Nullable String failure, long millis) {
      return failure == null
          ? new DeliveryRecord(client, revision, Result.APPLIED, "", millis)
          : new DeliveryRecord(
              client,
              revision,
              Result.FAILED,
              DisplayText.oneLine(failure, ConfigLimits.REPORT_REASON_CHARS_MAX),
              millis);
    }

    /** Returns a copy without the client's reason. It still says that a start has failed. */
    DeliveryRecord redacted() {
      String reason =
          switch (failureKind) {
            case NONE -> "";
            case REJECTED -> REDACTED_REASON;
            case FAILED_START -> FailureKind.FAILED_START_PREFIX + ". " + REDACTED_REASON;
          };
      return new DeliveryRecord(client, revision, result, failureKind, reason, keys, millis);
    }

    private void appendLineTo(StringBuilder page) {
      page.append(revision).append(' ');
      page.append(failureKind == FailureKind.FAILED_START ? FAILED_START_MARK : "");
      page.append(millis).append(' ').append(result.text()).append(' ').append(client).append(' ');
      page.append(result == Result.FAILED ? failure : keys.encode()).append('\n');
    }

    /** Returns the size of the record's line in a page. */
    int bytes() {
      return encode(List.of(this)).length();
    }

    /** Parses a line: the revision, the time, the result, the client, and a reason or keys. */
    static DeliveryRecord parse(String line) {
      int timeAt = line.indexOf(' ') + 1;
      int resultAt = line.indexOf(' ', timeAt) + 1;
      int clientAt = line.indexOf(' ', resultAt) + 1;
      int detailAt = line.indexOf(' ', clientAt) + 1;
      Result result = Result.at(line, resultAt);
      String detail = line.substring(detailAt);
      return new DeliveryRecord(
          line.substring(clientAt, detailAt - 1),
          Long.parseLong(line, 0, timeAt - 1, 10),
          result,
          line.startsWith(FAILED_START_MARK, timeAt)
              ? FailureKind.FAILED_START
              : FailureKind.of(result, detail),
          result == Result.FAILED ? detail : "",
          result == Result.FAILED ? UnusedKeys.NONE : UnusedKeys.parse(detail),
          Long.parseLong(line, timeAt, resultAt - 1, 10));
    }

    DeliveryRecord asFailedStart() {
      return new DeliveryRecord(
          client, revision, result, FailureKind.FAILED_START, failure, keys, millis);
    }

    DeliveryRecord withKeys(UnusedKeys others) {
      return new DeliveryRecord(client, revision, result, failureKind, failure, others, millis);
    }

    DeliveryRecord withMillis(long otherMillis) {
      return at(client, otherMillis);
    }

    /** Returns the same outcome at another client and time. */
    DeliveryRecord at(String otherClient, long otherMillis) {
      return new DeliveryRecord(
          otherClient, revision, result, failureKind, failure, keys, otherMillis);
    }
  }

  /** A client that received an item, with one record per revision, newest first; never empty. */
  public record Recipient(String client, List<DeliveryRecord> records) {
    public DeliveryRecord last() {
      return records.get(0);
    }
  }

  public static Path of(String namespace) {
    return NamespaceNodes.deliveries(namespace);
  }

  public static Path of(String namespace, String item) {
    return of(namespace).child(Segments.encode(item));
  }

  /** Returns an item's recent recipients, sorted by client name. */
  public static List<Recipient> recipients(State state, String namespace, String item) {
    return groupByClient(
        pages(state, namespace, item, 0).stream()
            .flatMap(page -> page.records().stream())
            .toList());
  }

  /**
   * Returns the clients that have a new record in a later version of a subtree. A record that has
   * only moved into a merged page is not new.
   */
  public static Set<String> clientsWithNews(@Nullable Node before, @Nullable Node now) {
    Set<DeliveryRecord> moved = onlyIn(before, now).collect(Collectors.toSet());
    return onlyIn(now, before)
        .filter(record -> !moved.contains(record))
        .map(DeliveryRecord::client)
        .collect(Collectors.toSet());
  }

  /** Returns the records of those pages of a subtree that another version of it lacks. */
  private static Stream<DeliveryRecord> onlyIn(@Nullable Node own, @Nullable Node other) {
    if (own == null || own == other) {
      return Stream.of();
    }
    return own.children().isEmpty()
        ? ParsedPage.of(own).records().stream()
        : own.children().entrySet().stream()
            .flatMap(child ->
                onlyIn(child.getValue(), other == null ? null : other.child(child.getKey())));
  }

  /** Returns the records of one revision, sorted by client name. */
  public static List<DeliveryRecord> of(State state, String namespace, String item, long revision) {
    return latestPerClient(pages(state, namespace, item, revision), revision, ParsedPage::records);
  }

  /**
   * Returns the retained reports of one client on a revision, including those that later ones
   * replace.
   */
  public static Stream<DeliveryRecord> history(
      State state, String namespace, String item, long revision, String client) {
    return pages(state, namespace, item, revision).stream()
        .flatMap(page -> page.recordsOf(client).stream())
        .filter(record -> record.revision == revision);
  }

  /** Returns one client's record of a revision, without reading those of the others. */
  static Optional<DeliveryRecord> find(
      State state, String namespace, String item, long revision, String client) {
    return latestPerClient(
            pages(state, namespace, item, revision), revision, page -> page.recordsOf(client))
        .stream()
        .findFirst();
  }

  /**
   * Returns the clients whose latest report on a revision is a failure, sorted by name. Reads only
   * the records of clients that have reported a failure.
   */
  public static List<DeliveryRecord> failures(
      State state, String namespace, String item, long revision) {
    List<ParsedPage> pages = pages(state, namespace, item, revision);
    return latestPerClient(pages, revision, ParsedPage::failures).stream()
        .flatMap(failed ->
            latestPerClient(pages, revision, page -> page.recordsOf(failed.client)).stream())
        .filter(record -> record.result == Result.FAILED)
        .toList();
  }

  /**
   * Returns whether a client has reported that a revision failed, even if it has since succeeded.
   */
  public static boolean hasFailure(State state, String namespace, String item, long revision) {
    return mayHave(state, namespace, item, Result.FAILED)
        && pageNodes(state, namespace, item, revision).stream()
            .filter(page -> ParsedPage.mayHave(page, Result.FAILED))
            .flatMap(page -> ParsedPage.of(page).failures().stream())
            .anyMatch(record -> record.revision == revision);
  }

  /**
   * Returns false if no retained record of an item has the result. Reads only the pages that are
   * new.
   */
  public static boolean mayHave(State state, String namespace, String item, Result result) {
    Node itemNode = state.tree().find(of(namespace, item));
    return itemNode != null && ParsedPage.mayHave(itemNode, result);
  }

  /** Merges the selected records of a revision into one per client. */
  private static List<DeliveryRecord> latestPerClient(
      List<ParsedPage> pages, long revision, Function<ParsedPage, List<DeliveryRecord>> select) {
    List<DeliveryRecord> records = new ArrayList<>();
    pages.forEach(page -> records.addAll(select.apply(page)));
    records.removeIf(record -> record.revision != revision);
    return groupByClient(records).stream().map(Recipient::last).toList();
  }

  /** Returns all nodes' pages about an item that were written after a revision. */
  static List<ParsedPage> pages(State state, String namespace, String item, long after) {
    return pageNodes(state, namespace, item, after).stream().map(ParsedPage::of).toList();
  }

  private static List<Node> pageNodes(State state, String namespace, String item, long after) {
    Node itemNode = state.tree().find(of(namespace, item));
    Node namespaceNode = NamespaceNodes.find(state, namespace);
    List<Node> pages = new ArrayList<>();
    if (itemNode != null && namespaceNode != null) {
      for (Node node : itemNode.children().values()) {
        for (Node page : node.children().values()) {
          if (belongsToCurrentNamespace(node, namespaceNode)
              && page.stat().createdRevision() > after) {
            pages.add(page);
          }
        }
      }
    }
    return pages;
  }

  /**
   * Returns a rejection if no client can have received this revision, or else null. Accepts
   * revisions that may belong to a pruned release or to a past canary, which leaves no history.
   */
  static @Nullable Rejected checkRevision(
      State state, String namespace, String item, long revision) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    if (rollout != null && rollout.revision() == revision) {
      return null; // The item itself may not exist yet.
    }
    Node node = Configs.find(state, namespace, item);
    Node history = state.tree().find(Releases.path(namespace, item));
    if (node == null || history == null) {
      return Configs.notFound(state, namespace, item);
    }
    Node rollouts = state.tree().find(Rollouts.path(namespace));
    boolean mayBeCanary =
        rollouts != null
            && revision <= rollouts.stat().subtreeRevision()
            && revision > history.stat().createdRevision();
    if (mayBeCanary || Releases.mayHaveCreated(history, revision)) {
      return null;
    }
    long current = node.stat().modifiedRevision();
    return new Rejected(
        ErrorCode.UNKNOWN_RELEASE,
        ("Item '%s' never had revision %d; its current revision is %d. Send the ETag of the"
                + " content that the client received, without the quotes."
                + " For an effective configuration, send the revision of the layer.")
            .formatted(item, revision, current),
        current);
  }

  /**
   * Returns whether the item, its canary or a retained release is secret. A failure report may
   * quote it.
   */
  public static boolean mayQuoteSecret(State state, String namespace, String item) {
    Node node = Configs.find(state, namespace, item);
    Node history = state.tree().find(Releases.path(namespace, item));
    Rollout rollout = Rollouts.find(state, namespace, item);
    return (node != null && ItemMetadata.isSecret(node.attributes()))
        || (rollout != null && ItemMetadata.isSecret(rollout.content().attributes()))
        || (history != null
            && history.children().values().stream()
                .anyMatch(release -> ItemMetadata.isSecret(release.attributes())));
  }

  /** Returns the changes that remove the clients' messages about these items. */
  public static List<Change> purgeQuotes(State state, String namespace, Set<String> items) {
    List<Change> changes = new ArrayList<>();
    for (String item : items) {
      Path path = of(namespace, item);
      state
          .tree()
          .children(path)
          .forEach((node, pages) ->
              pages
                  .children()
                  .forEach((name, page) -> {
                    if (ParsedPage.mayHave(page, Result.FAILED)) {
                      List<DeliveryRecord> records = ParsedPage.of(page).records();
                      List<DeliveryRecord> redacted =
                          records.stream().map(DeliveryRecord::redacted).toList();
                      if (!redacted.equals(records)) {
                        changes.add(
                            new Change.SetData(path.child(node).child(name), encode(redacted)));
                      }
                    }
                  }));
    }
    return changes;
  }

  /** Returns false for pages left over from a deleted namespace of the same name. */
  static boolean belongsToCurrentNamespace(Node pages, Node namespace) {
    return pages.stat().createdRevision() > namespace.stat().createdRevision();
  }

  static Bytes encode(List<DeliveryRecord> records) {
    StringBuilder page = new StringBuilder(records.size() * USUAL_LINE_CHARS);
    records.forEach(record -> record.appendLineTo(page));
    return Bytes.utf8(page.toString());
  }

  /** Returns a page's records in the order of its lines. */
  static Stream<DeliveryRecord> decode(Node page) {
    return page.data().utf8().lines().map(DeliveryRecord::parse);
  }

  /** Merges records into one recipient per client, sorted by name. */
  static List<Recipient> groupByClient(List<DeliveryRecord> records) {
    List<DeliveryRecord> sorted = new ArrayList<>(records);
    sorted.sort(BY_CLIENT_AND_TIME);
    List<Recipient> recipients = new ArrayList<>();
    SequencedMap<Long, DeliveryRecord> byRevision = new LinkedHashMap<>();
    for (int i = 0; i < sorted.size(); i++) {
      String client = sorted.get(i).client;
      add(sorted.get(i), byRevision);
      if (i + 1 == sorted.size() || !sorted.get(i + 1).client.equals(client)) {
        while (byRevision.size() > ConfigLimits.DELIVERIES_PER_CLIENT_MAX) {
          byRevision.pollFirstEntry();
        }
        recipients.add(new Recipient(client, List.copyOf(byRevision.sequencedValues().reversed())));
        byRevision.clear();
      }
    }
    return recipients;
  }

  /** Merges a record into a client's records, which are ordered with the most recent last. */
  private static void add(DeliveryRecord record, SequencedMap<Long, DeliveryRecord> byRevision) {
    DeliveryRecord before = byRevision.get(record.revision);
    if (before == null) {
      byRevision.put(record.revision, record);
      return;
    }
    if (record.result == Result.RECEIVED) {
      // A redelivery does not override the result that the client reported.
      byRevision.putLast(record.revision, before.withMillis(record.millis));
      return;
    }
    DeliveryRecord last = byRevision.lastEntry().getValue();
    if (last.revision > record.revision && last.result == Result.RECEIVED) {
      // Preserve the order: the client has since received a newer revision, not yet reported. An
      // older one does not count, because a client that starts on a canary also reads the published
      // revision, and never reports on it.
      byRevision.put(record.revision, record.withMillis(before.millis));
    } else {
      byRevision.putLast(record.revision, record);
    }
  }
}
