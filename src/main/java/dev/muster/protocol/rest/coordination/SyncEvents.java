package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.sync.Contender;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.core.Event;
import dev.muster.service.watch.StreamEvent;
import dev.muster.session.SessionId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What happens to a lock, an election or a semaphore, as its stream tells. */
final class SyncEvents {
  private SyncEvents() {}

  static @Nullable StreamEvent describe(Event event) {
    SyncKey key = SyncKey.at(event.path());
    SyncKey.Part part = SyncKey.part(event.path());
    if (key == null || part == null) {
      return null;
    }
    boolean created = event.type() == Event.Type.CREATED;
    boolean deleted = event.type() == Event.Type.DELETED;
    if (event.type() == Event.Type.ATTRIBUTES_CHANGED && part != SyncKey.Part.SETTINGS) {
      return null; // another request asked for the same
    }
    return switch (part) {
      case HOLDER ->
          contender(
              created ? granted(key.kind()) : deleted ? "gone" : "proclaimed",
              key,
              event,
              !deleted);
      case WAITER ->
          created || deleted ? contender(created ? "queued" : "left", key, event, false) : null;
      case SETTINGS -> new StreamEvent("settings", Map.of("revision", event.revision()));
      case EMBARGO -> null;
    };
  }

  private static String granted(Kind kind) {
    return kind == Kind.ELECTION ? "elected" : "granted";
  }

  private static StreamEvent contender(String name, SyncKey key, Event event, boolean holds) {
    Contender contender = Contender.of(event.path().name(), event.node());
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("session", SessionId.format(contender.session()));
    switch (key.kind()) {
      case LOCK -> body.put("mode", SyncJson.mode(contender.permits()));
      case SEMAPHORE -> body.put("permits", contender.permits());
      case ELECTION -> {
        if (holds) {
          body.put("proclamation", SyncJson.proclamation(contender));
        }
      }
    }
    if (!name.equals("queued") && !name.equals("left")) {
      body.put(key.kind() == Kind.ELECTION ? "term" : "token", contender.revision());
    }
    body.put("revision", event.revision());
    return new StreamEvent(name, body);
  }
}
