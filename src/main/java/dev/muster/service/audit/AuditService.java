package dev.muster.service.audit;

import dev.muster.access.Address;
import dev.muster.audit.Act;
import dev.muster.audit.AllJournals;
import dev.muster.audit.AuditTrail;
import dev.muster.audit.Filter;
import dev.muster.audit.Place;
import dev.muster.audit.Verdict;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Reads every node's audit log, and the audit events that are replicated. */
@Singleton
public class AuditService {
  private static final Address AUDIT = Address.of("audit");

  private final AllJournals journals;
  private final BlockingQueries queries;

  AuditService(AllJournals journals, BlockingQueries queries) {
    this.journals = journals;
    this.queries = queries;
  }

  public record AuditPage(
      List<AuditRecord> records,
      @Nullable String next,
      @Schema(description = "Nodes that did not respond, whose records are missing")
          List<String> silentNodes) {}

  /**
   * The integrity of one node's log, whose records are numbered from {@code first} to {@code last}.
   */
  @Schema(name = "CheckedJournal")
  public record CheckedJournal(
      String node, long first, long last, boolean intact, @Nullable String fault) {}

  @Schema(name = "CheckedJournals")
  public record CheckedJournals(List<CheckedJournal> nodes, Set<String> silentNodes) {}

  /** A forced operation or access change, recorded in the same revision as the change. */
  public record AuditEvent(
      String id,
      long atMillis,
      long revision,
      String action,
      String subject,
      String author,
      String message,
      String from,
      Map<String, String> facts) {}

  public record AuditEventPage(List<AuditEvent> records, @Nullable String next) {}

  /** Returns matching records from all nodes, newest first. */
  public Uni<Versioned<AuditPage>> search(Call call, Filter filter, Cursor cursor) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .submit(
            () -> journals.newest(filter, position(cursor), cursor.limit()),
            found -> Versioned.of(page(found, cursor)));
  }

  /** Verifies the hash chain of every node's log. */
  public Uni<Versioned<CheckedJournals>> verify(Call call) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .submit(
            journals::check,
            verdicts -> {
              List<CheckedJournal> nodes = new ArrayList<>();
              verdicts.byNode().forEach((node, verdict) -> nodes.add(checked(node, verdict)));
              return Versioned.of(new CheckedJournals(nodes, verdicts.silent()));
            });
  }

  /** Opens a reader of one node's log or, if the node is null, of all logs. */
  public Uni<Versioned<AuditReader>> export(Call call, Filter filter, @Nullable String node) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .run(
            () -> {
              Set<String> all = journals.nodes();
              if (node != null && !all.contains(node)) {
                throw MusterException.invalidParameter("node", "must be one of " + all);
              }
              var reader =
                  new AuditReader(call, journals, filter, node == null ? all : Set.of(node));
              return Uni.createFrom().item(Versioned.of(reader));
            });
  }

  /** Returns the replicated events, newest first. */
  public Uni<Versioned<AuditEventPage>> events(Call call, Cursor cursor, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .run(() -> queries.read(call, options, state -> eventPage(state, cursor)));
  }

  private static AuditPage page(AllJournals.Page found, Cursor cursor) {
    Place next = found.next();
    return new AuditPage(
        found.lines().stream().flatMap(AuditRecord::parse).toList(),
        next == null
            ? null
            : cursor.next(next.atMillis() + "/" + next.number() + "/" + next.node()),
        List.copyOf(found.silent()));
  }

  private static @Nullable Place position(Cursor cursor) {
    if (cursor.after().isEmpty()) {
      return null;
    }
    if (!cursor.after().matches("(-?\\d{1,18}/){2}.*")) {
      throw Cursor.foreign();
    }
    String[] parts = cursor.after().split("/", 3);
    return new Place(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1]));
  }

  private static CheckedJournal checked(String node, Verdict verdict) {
    boolean intact = verdict.fault().isEmpty();
    return new CheckedJournal(
        node, verdict.first(), verdict.last(), intact, intact ? null : verdict.fault());
  }

  private static AuditEventPage eventPage(State state, Cursor cursor) {
    int limit = cursor.limit();
    List<AuditTrail.Recorded> found = AuditTrail.newest(state, cursor.after(), limit + 1);
    return new AuditEventPage(
        found.stream().limit(limit).map(AuditService::event).toList(),
        cursor.next(found, limit, AuditTrail.Recorded::id));
  }

  private static AuditEvent event(AuditTrail.Recorded recorded) {
    Act act = recorded.act();
    return new AuditEvent(
        recorded.id(),
        recorded.atMillis(),
        recorded.revision(),
        act.action(),
        act.subject(),
        act.author(),
        act.message(),
        act.from(),
        act.facts());
  }
}
