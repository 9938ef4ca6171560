package dev.muster.protocol.rest.coordination;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.Contender;
import dev.muster.coordination.sync.Embargo;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.Synchronizer;
import dev.muster.core.Session;
import dev.muster.core.State;
import dev.muster.protocol.http.EntityTag;
import dev.muster.service.RequestLimits;
import dev.muster.service.Seconds;
import dev.muster.session.SessionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Locks, elections and semaphores as clients see them. */
public final class SyncJson {
  public static final String READ = "read";
  public static final String WRITE = "write";

  private SyncJson() {}

  /** In a list. */
  static Map<String, Object> brief(Synchronizer sync) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("name", sync.key().name());
    body.put("held", sync.holdersCount() > 0);
    body.put("holders", sync.holdersCount());
    body.put("waiters", sync.waitersCount());
    if (sync.key().kind() == Kind.SEMAPHORE) {
      body.put("permits", sync.capacity());
      body.put("free", Math.max(0, sync.free()));
    }
    body.put("revision", revision(sync));
    return body;
  }

  /** All of it, but of its contenders as many as a page has. */
  static Map<String, Object> whole(State state, Synchronizer sync) {
    Map<String, Object> body = brief(sync);
    body.put("lockDelaySeconds", Seconds.ofMillis(sync.settings().lockDelayMillis()));
    List<Contender> holders = sync.holders();
    List<Contender> waiters = sync.waiters();
    if (sync.key().kind() == Kind.ELECTION) {
      if (!holders.isEmpty()) {
        body.put("leader", contender(state, sync, holders.get(0), true));
      }
      body.remove("held");
      body.remove("holders");
      body.remove("waiters");
      body.put("candidates", waiters(state, sync, waiters));
      body.put("candidatesTotal", waiters.size());
    } else {
      List<Object> lines = new ArrayList<>();
      for (Contender holder : first(holders)) {
        lines.add(contender(state, sync, holder, true));
      }
      body.put("holders", lines);
      body.put("holdersTotal", holders.size());
      body.put("waiters", waiters(state, sync, waiters));
      body.put("waitersTotal", waiters.size());
    }
    List<Object> keptBack = new ArrayList<>();
    for (Embargo embargo : sync.embargoes()) {
      if (keptBack.size() < RequestLimits.PAGE_ITEMS_DEFAULT) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("session", SessionId.format(embargo.session()));
        line.put("token", embargo.revision());
        line.put("lockDelaySeconds", Seconds.ofMillis(embargo.delayMillis()));
        keptBack.add(line);
      }
    }
    body.put("keptBack", keptBack);
    return body;
  }

  private static List<Object> waiters(State state, Synchronizer sync, List<Contender> waiters) {
    List<Object> lines = new ArrayList<>();
    List<Long> inTheWay = waiters.isEmpty() ? List.of() : sync.inTheWayOf(state, waiters.get(0));
    int position = 1;
    for (Contender waiter : first(waiters)) {
      Map<String, Object> line = contender(state, sync, waiter, false);
      line.put("position", position++);
      if (!waiter.together().isEmpty()) {
        line.put("together", List.copyOf(waiter.together().keySet()));
      }
      line.put("waitsFor", inTheWay.stream().map(SessionId::format).toList());
      lines.add(line);
      inTheWay = List.of(waiter.session()); // of the next one: whoever is before it
    }
    return lines;
  }

  private static List<Contender> first(List<Contender> all) {
    return all.subList(0, Math.min(all.size(), RequestLimits.PAGE_ITEMS_DEFAULT));
  }

  private static Map<String, Object> contender(
      State state, Synchronizer sync, Contender contender, boolean holds) {
    Kind kind = sync.key().kind();
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("session", SessionId.format(contender.session()));
    Session session = state.sessions().get(contender.session());
    line.put("owner", session == null ? "" : session.owner());
    if (kind == Kind.LOCK) {
      line.put("mode", mode(contender.permits()));
    } else if (kind == Kind.SEMAPHORE) {
      line.put("permits", contender.permits());
    }
    if (holds) {
      line.put(kind == Kind.ELECTION ? "term" : "token", contender.revision());
    }
    line.put("sinceMillis", contender.sinceMillis());
    if (!contender.note().isEmpty()) {
      line.put("note", contender.note());
    }
    if (kind == Kind.ELECTION) {
      line.put("proclamation", proclamation(contender));
    }
    return line;
  }

  static String mode(int permits) {
    return permits == Claim.ALL ? WRITE : READ;
  }

  /** What a candidate tells of itself: the JSON that it sent. */
  static Object proclamation(Contender contender) {
    return contender.data().isEmpty() ? Map.of() : new RawValue(contender.data().utf8());
  }

  /** Which is 0 for one that nobody uses. */
  static long revision(Synchronizer sync) {
    return sync.node() == null ? EntityTag.ABSENT : sync.node().stat().subtreeRevision();
  }
}
