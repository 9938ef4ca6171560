package dev.muster.audit;

import dev.muster.config.change.ChangedItems;
import dev.muster.store.core.State;
import java.util.List;

/** The entries that the leader would write to its audit log for the events in the outbox. */
public final class PendingEvents {
  private PendingEvents() {}

  public static List<AuditEntry> of(State state) {
    return state.tree().children(AuditOutbox.PATH).values().stream()
        .map(event -> ChangedItems.addTo(AuditOutbox.toEntry(event), state))
        .toList();
  }
}
