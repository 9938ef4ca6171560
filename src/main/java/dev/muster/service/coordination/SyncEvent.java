package dev.muster.service.coordination;

import dev.muster.coordination.sync.Contender;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncKind;
import dev.muster.service.watch.StreamEvent;
import dev.muster.store.core.Event;
import dev.muster.store.session.SessionId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A change to a holder or waiter, as a stream reports it. The kind determines the fields. */
public record SyncEvent(
    String session,
    @Nullable String mode,
    @Nullable Integer permits,
    @Nullable Object proclamation,
    @Nullable Long token,
    @Nullable Long term,
    long revision) {

  static @Nullable StreamEvent describe(SyncKind kind, Event event) {
    SyncKey.Part part = SyncKey.part(event.path());
    if (part == SyncKey.Part.SETTINGS) {
      return new StreamEvent("settings", Map.of("revision", event.revision()));
    }
    boolean holder = part == SyncKey.Part.HOLDER;
    boolean election = kind == SyncKind.ELECTION;
    String name =
        switch (event.type()) {
          case CREATED -> !holder ? "queued" : election ? "elected" : "granted";
          case DELETED -> holder ? "gone" : "left";
          case DATA_CHANGED -> holder ? "proclaimed" : null;
          case ATTRIBUTES_CHANGED -> null; // The session repeated its request.
        };
    if (name == null || (!holder && part != SyncKey.Part.WAITER)) {
      return null;
    }
    Contender contender = Contender.of(event.path().name(), event.node());
    boolean leads = election && holder && event.type() != Event.Type.DELETED;
    return new StreamEvent(
        name,
        new SyncEvent(
            SessionId.format(contender.session()),
            kind == SyncKind.LOCK ? SyncViews.mode(contender) : null,
            kind == SyncKind.SEMAPHORE ? contender.permits() : null,
            leads ? SyncViews.proclamation(contender) : null,
            holder && !election ? contender.revision() : null,
            holder && election ? contender.revision() : null,
            event.revision()));
  }
}
