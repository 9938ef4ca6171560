package dev.muster.discovery;

import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * The client whose registration created or last changed an instance. It is an attribute of the
 * instance's node, so other protocols do not see it. It is only written along with a change.
 *
 * @param address where the request came from, which may differ from the instance's address
 * @param library such as {@code Nacos-Java-Client/2.5.1}
 * @param client the name that a client of the REST API gave itself
 */
public record Registrant(
    String protocol, @Nullable String address, @Nullable String library, @Nullable String client) {
  /** Holds the fields, separated by spaces. None of them can contain one. */
  private static final String ATTRIBUTE = "registrant";

  private static final String RESTARTS = "restarts";

  /** A client repeats its registration for this long if it gets no response. */
  private static final long RETRY_MILLIS = 10_000;

  public Registrant(String protocol, @Nullable String address, @Nullable String library) {
    this(protocol, address, library, null);
  }

  /** Returns null for a bridge's copy, and for an instance that an earlier release registered. */
  public static @Nullable Registrant of(Node instance) {
    String stored = instance.attributes().get(ATTRIBUTE);
    if (stored == null) {
      return null;
    }
    String[] fields = stored.split(" ", -1);
    return new Registrant(fields[0], field(fields, 1), field(fields, 2), field(fields, 3));
  }

  private static @Nullable String field(String[] fields, int index) {
    return index >= fields.length || fields[index].isEmpty() ? null : fields[index];
  }

  /** Returns how often a new process has taken over an instance that was still registered. */
  public static int restarts(Node instance) {
    return Integer.parseInt(instance.attributes().getOrDefault(RESTARTS, "0"));
  }

  /**
   * Returns whether repeating an instance's registration shows that its process has crashed and
   * restarted. Muster's own client registers once per start, while many others register again as a
   * heartbeat.
   */
  public boolean isRestartOf(Node instance, long nowMillis) {
    return library != null
        && library.startsWith("muster-java/")
        && nowMillis >= instance.stat().modifiedMillis() + RETRY_MILLIS;
  }

  public static PSortedMap<String, String> countRestart(
      Node instance, PSortedMap<String, String> attributes) {
    return attributes.plus(RESTARTS, Integer.toString(restarts(instance) + 1));
  }

  /** Adds this to an instance's attributes. */
  public PSortedMap<String, String> writeTo(PSortedMap<String, String> attributes) {
    return attributes.plus(
        ATTRIBUTE,
        protocol
            + " "
            + (address == null ? "" : address)
            + (library == null && client == null ? "" : " " + (library == null ? "" : library))
            + (client == null ? "" : " " + client));
  }
}
