package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Outcome;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.namespace.Segments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The delivery ledger: which client was given which revision of an item, and what came of it. Each
 * node has pages of its own for what it hears, {@code
 * /muster/deliveries/{namespace}/{item}/{node}/{number}}, of a line for each {@link
 * DeliveryRecord}; {@link DeliveryRecorder} writes them. What was said is kept for a day, whether
 * its client is still there or not: then its page ends, which is a revision like any other change,
 * so that who follows the ledger learns of it.
 */
public final class Deliveries {
  /** Where those of all namespaces are. */
  public static final Path ALL = Path.of("/muster/deliveries");

  private static final Pattern UNSHOWABLE = Pattern.compile("[\\p{Cntrl}\\p{Cs}]+");

  private Deliveries() {}

  /** What became of a revision at a client. */
  public enum Result {
    /** It was sent to the client, which has not said what came of it. */
    RECEIVED,
    APPLIED,
    FAILED;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * What is known of one revision at one client.
   *
   * @param failure why it could not be applied; empty unless it failed
   * @param millis when the client was given it last
   */
  public record DeliveryRecord(
      String client, long revision, Result result, String failure, long millis) {
    /** Of a failure, the client's reason is kept on one line, shortened. */
    static DeliveryRecord of(String client, long revision, @Nullable String failure, long millis) {
      return failure == null
          ? new DeliveryRecord(client, revision, Result.APPLIED, "", millis)
          : new DeliveryRecord(
              client,
              revision,
              Result.FAILED,
              shortened(failure, ConfigLimits.REPORT_REASON_CHARS_MAX),
              millis);
    }

    /** Begins with the revision: so others are passed over without being read. */
    private String line() {
      return revision + " " + millis + " " + result.text() + " " + client + " " + failure;
    }

    private static DeliveryRecord of(String line) {
      String[] parts = line.split(" ", 5);
      return new DeliveryRecord(
          parts[3],
          Long.parseLong(parts[0]),
          Result.valueOf(parts[2].toUpperCase(Locale.ROOT)),
          parts[4],
          Long.parseLong(parts[1]));
    }

    DeliveryRecord at(long otherMillis) {
      return new DeliveryRecord(client, revision, result, failure, otherMillis);
    }
  }

  /**
   * One who was given an item.
   *
   * @param words about different revisions, that of which it was heard last first; one at least
   */
  public record Recipient(String client, List<DeliveryRecord> words) {
    public DeliveryRecord last() {
      return words.get(0);
    }
  }

  /** Where those of a namespace are. */
  static Path of(String namespace) {
    return ALL.child(namespace);
  }

  /** Where those of an item are. */
  public static Path of(String namespace, String item) {
    return of(namespace).child(Segments.of(item));
  }

  /** All who were given an item lately, by their names. */
  public static List<Recipient> recipients(State state, String namespace, String item) {
    return fold(records(state, namespace, item, page -> true, line -> true));
  }

  /** What is known of one revision, by the names of the clients. */
  public static List<DeliveryRecord> of(State state, String namespace, String item, long revision) {
    String start = revision + " ";
    return fold(
            records(
                state,
                namespace,
                item,
                page -> page.stat().createdRevision() > revision,
                line -> line.startsWith(start)))
        .stream()
        .map(Recipient::last)
        .toList();
  }

  private static List<DeliveryRecord> records(
      State state, String namespace, String item, Predicate<Node> pages, Predicate<String> lines) {
    Node about = state.tree().find(of(namespace, item));
    Node present = NamespaceNodes.find(state, namespace);
    List<DeliveryRecord> words = new ArrayList<>();
    if (about != null && present != null) {
      for (Node node : about.children().values()) {
        if (isOf(node, present)) {
          node.children().values().stream()
              .filter(pages)
              .forEach(page -> words.addAll(read(page, lines)));
        }
      }
    }
    return words;
  }

  /**
   * Why no client can have been given this revision of an item; absent if one may have been. What
   * is older than the history that is kept may have been one, and so may the content of a rollout
   * that is over: it is in no history.
   */
  static Outcome.@Nullable Refused refusal(
      State state, String namespace, String item, long revision) {
    Node present = Configs.find(state, namespace, item);
    Node history = state.tree().find(Releases.of(namespace, item));
    if (present == null || history == null) {
      return Rollouts.unknown(state, namespace, item);
    }
    Node rollouts = state.tree().find(Rollouts.of(namespace));
    boolean mayBeOfRollout =
        rollouts != null
            && revision <= rollouts.stat().subtreeRevision()
            && revision > history.stat().createdRevision();
    if (mayBeOfRollout || Releases.mayHaveMade(history, revision)) {
      return null;
    }
    long current = present.stat().modifiedRevision();
    return new Outcome.Refused(
        Outcome.Reason.UNKNOWN_RELEASE,
        ("Item '%s' never had revision %d; its current revision is %d. Send the ETag of the"
                + " content that the client received, without the quotes."
                + " For an effective configuration, send the revision of the layer.")
            .formatted(item, revision, current),
        current);
  }

  /** Whether an item holds a secret, or did in a release that is kept: who failed may quote it. */
  static boolean mayQuoteSecret(State state, String namespace, String item) {
    Node present = Configs.find(state, namespace, item);
    Node history = state.tree().find(Releases.of(namespace, item));
    return (present != null && ItemMetadata.isSecret(present.attributes()))
        || (history != null
            && history.children().values().stream()
                .anyMatch(release -> ItemMetadata.isSecret(release.attributes())));
  }

  /** Whether to look through them may take milliseconds. */
  public static boolean isMuch(State state, String namespace, String item) {
    Node about = state.tree().find(of(namespace, item));
    return about != null && about.subtreeBytes() > ConfigLimits.PARSED_AT_ONCE_BYTES_MAX;
  }

  /** Whether it is of this namespace, not of a former one of its name. */
  static boolean isOf(Node pages, Node namespace) {
    return pages.stat().createdRevision() > namespace.stat().createdRevision();
  }

  // ---- pages

  /** The text of a page. */
  static String page(Collection<DeliveryRecord> words) {
    StringBuilder text = new StringBuilder();
    words.forEach(word -> text.append(word.line()).append('\n'));
    return text.toString();
  }

  static List<DeliveryRecord> read(Node page, Predicate<String> lines) {
    return page.data().utf8().lines().filter(lines).map(DeliveryRecord::of).toList();
  }

  /** What words say together, by the names of the clients. */
  static List<Recipient> fold(List<DeliveryRecord> words) {
    Map<String, LinkedHashMap<Long, DeliveryRecord>> byClient = new TreeMap<>();
    words.stream()
        .sorted(Comparator.comparingLong(DeliveryRecord::millis))
        .forEach(
            word -> add(word, byClient.computeIfAbsent(word.client, any -> new LinkedHashMap<>())));
    List<Recipient> recipients = new ArrayList<>();
    byClient.forEach(
        (client, known) -> {
          List<DeliveryRecord> newest = new ArrayList<>(known.values());
          Collections.reverse(newest);
          int kept = Math.min(newest.size(), ConfigLimits.DELIVERIES_OF_CLIENT_MAX);
          recipients.add(new Recipient(client, List.copyOf(newest.subList(0, kept))));
        });
    return recipients;
  }

  /**
   * @param known by revision, that which the client was given last at the end
   */
  private static void add(DeliveryRecord word, Map<Long, DeliveryRecord> known) {
    DeliveryRecord before = known.get(word.revision);
    if (before == null) {
      known.put(word.revision, word);
      return;
    }
    if (word.result == Result.RECEIVED) {
      // Sent once more, which takes nothing back of what the client has said.
      known.remove(word.revision);
      known.put(word.revision, before.at(word.millis));
      return;
    }
    DeliveryRecord last = before;
    for (DeliveryRecord each : known.values()) {
      last = each;
    }
    if (last != before && last.result == Result.RECEIVED) {
      // It has been sent another one meanwhile, of which it is still to speak.
      known.put(word.revision, word.at(before.millis));
    } else {
      known.remove(word.revision);
      known.put(word.revision, word);
    }
  }

  /** A text of somebody else's that can be shown on one line. */
  public static String shortened(String text, int charsMax) {
    String line = UNSHOWABLE.matcher(text).replaceAll(" ").strip();
    return line.length() <= charsMax ? line : line.substring(0, charsMax - 1) + "…";
  }
}
