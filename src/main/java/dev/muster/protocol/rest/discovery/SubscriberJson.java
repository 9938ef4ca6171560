package dev.muster.protocol.rest.discovery;

import dev.muster.subscriber.Standing;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Subscribers as JSON. */
public final class SubscriberJson {
  private static final long MILLIS = 1_000;

  private SubscriberJson() {}

  static List<Object> all(List<Standing> standings) {
    return standings.stream().map(SubscriberJson::one).toList();
  }

  private static Object one(Standing standing) {
    Map<String, Object> body = new LinkedHashMap<>();
    String client = standing.identity().client();
    if (client != null) {
      body.put("client", client);
    }
    body.put("kind", standing.kind().text());
    body.put("address", standing.identity().address());
    body.put("userAgent", standing.identity().agent());
    body.put("query", standing.query());
    body.put("node", standing.node());
    if (standing.confirmed() >= 0) {
      body.put("confirmed", standing.confirmed());
    }
    if (standing.told() >= 0) {
      body.put("told", standing.told());
    }
    body.put("connected", standing.connected());
    body.put("heardSecondsAgo", seconds(standing.heardMillisAgo()));
    return body;
  }

  public static long seconds(long millis) {
    return millis / MILLIS;
  }

  /** Absent where there is none yet. */
  public static @Nullable Long known(long revision) {
    return revision < 0 ? null : revision;
  }
}
