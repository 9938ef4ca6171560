package dev.muster.service.audit;

import dev.muster.access.permission.Address;
import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditFilter;
import dev.muster.audit.AuditPosition;
import dev.muster.audit.AuditedOperation;
import dev.muster.audit.ChainVerification;
import dev.muster.audit.ClusterAuditLog;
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

  private final ClusterAuditLog logs;
  private final BlockingQueries queries;

  AuditService(ClusterAuditLog logs, BlockingQueries queries) {
    this.logs = logs;
    this.queries = queries;
  }

  public record AuditPage(
      List<AuditRecord> records,
      @Nullable String next,
      @Schema(description = "Nodes that did not respond, whose records are missing")
          List<String> silentNodes) {}

  public record CheckedJournal(
      String node,
      long first,
      long last,
      boolean intact,
      @Nullable String fault,
      List<AuditRecord> gaps) {}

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
  public Uni<Versioned<AuditPage>> search(Call call, AuditFilter filter, Cursor cursor) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .submit(
            () -> logs.search(filter, parsePosition(cursor), cursor.limit()),
            found -> Versioned.of(toPage(found, cursor)));
  }

  public Uni<Versioned<CheckedJournals>> verify(Call call) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .submit(
            logs::verify,
            results -> {
              List<CheckedJournal> nodes = new ArrayList<>();
              results.byNode().forEach((node, result) -> nodes.add(toCheckedJournal(node, result)));
              return Versioned.of(new CheckedJournals(nodes, results.silent()));
            });
  }

  /** Opens a reader of one node's log or, if the node is null, of all logs. */
  public Uni<Versioned<AuditReader>> export(Call call, AuditFilter filter, @Nullable String node) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .run(() -> {
          Set<String> all = logs.nodes();
          if (node != null && !all.contains(node)) {
            throw MusterException.invalidParameter("node", "must be one of " + all);
          }
          var reader = new AuditReader(call, logs, filter, node == null ? all : Set.of(node));
          return Uni.createFrom().item(Versioned.of(reader));
        });
  }

  /** Returns the replicated events, newest first. */
  public Uni<Versioned<AuditEventPage>> events(Call call, Cursor cursor, ReadOptions options) {
    return call.perform(Action.ADMIN_READ, AUDIT)
        .run(() -> queries.read(call, options, state -> eventPage(state, cursor)));
  }

  private static AuditPage toPage(ClusterAuditLog.MergedPage found, Cursor cursor) {
    AuditPosition next = found.next();
    return new AuditPage(
        found.lines().stream().flatMap(AuditRecord::parse).toList(),
        next == null
            ? null
            : cursor.next(next.atMillis() + "/" + next.number() + "/" + next.node()),
        List.copyOf(found.silent()));
  }

  private static @Nullable AuditPosition parsePosition(Cursor cursor) {
    if (cursor.after().isEmpty()) {
      return null;
    }
    if (!cursor.after().matches("(-?\\d{1,18}/){2}.*")) {
      throw Cursor.invalid();
    }
    String[] parts = cursor.after().split("/", 3);
    return new AuditPosition(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1]));
  }

  private static CheckedJournal toCheckedJournal(String node, ChainVerification result) {
    String fault = result.fault().isEmpty() ? null : result.fault();
    List<AuditRecord> gaps = result.gaps().stream().flatMap(AuditRecord::parse).toList();
    return new CheckedJournal(
        node, result.first(), result.last(), fault == null && gaps.isEmpty(), fault, gaps);
  }

  private static AuditEventPage eventPage(State state, Cursor cursor) {
    int limit = cursor.limit();
    List<AuditEvents.StoredEvent> found = AuditEvents.newest(state, cursor.after(), limit + 1);
    return new AuditEventPage(
        found.stream().limit(limit).map(AuditService::toEvent).toList(),
        cursor.next(found, limit, AuditEvents.StoredEvent::id));
  }

  private static AuditEvent toEvent(AuditEvents.StoredEvent stored) {
    AuditedOperation operation = stored.operation();
    return new AuditEvent(
        stored.id(),
        stored.atMillis(),
        stored.revision(),
        operation.action(),
        operation.subject(),
        operation.author(),
        operation.message(),
        operation.from(),
        operation.facts());
  }
}
