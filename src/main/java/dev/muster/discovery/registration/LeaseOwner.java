package dev.muster.discovery.registration;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Node;
import io.netty.util.NetUtil;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Tells the process that owns an instance's lease from an earlier one with the same id, so that the
 * earlier one cannot renew, fail, drain or delete its successor.
 *
 * <p>A process that sends its session is recognized by that. Others send nothing that identifies
 * them, so a successor remembers the source address of its predecessor. Every other sender, such as
 * an operator or a sidecar, acts on whichever process has the id.
 */
final class LeaseOwner {
  /** The source that opened the lease. It is stored only once the registrant is another one. */
  private static final String OPENER = "opener";

  /** Marks an owner that sends its session. */
  private static final String SENDS_SESSION = "sends-session";

  private static final String PREDECESSOR = "predecessor";

  private LeaseOwner() {}

  /**
   * The process that an instance has taken its id from. It is stored as three fields that are
   * separated by spaces: its source, one that is ignored, and its endpoint.
   *
   * @param source the address that its requests come from
   * @param endpoint the address and port that it had registered
   */
  record Predecessor(String source, String endpoint) {
    /** Returns the instance's predecessor if it has this source, and otherwise null. */
    static @Nullable Predecessor at(@Nullable String source, Node instance) {
      String stored = instance.attributes().get(PREDECESSOR);
      String[] fields = stored == null ? null : stored.split(" ", -1);
      return fields == null || !fields[0].equals(source)
          ? null
          : new Predecessor(fields[0], fields[2]);
    }

    private String encode() {
      return source + " - " + endpoint;
    }
  }

  /**
   * Returns whether a registration comes from a new process, which needs a new lease. It must have
   * another address or port, and the requests of the two processes must be distinguishable: by
   * their sources, or because the present owner sends its session. Otherwise a new session would
   * only make the present owner stop its heartbeats for good.
   */
  static boolean isTakeover(Node current, Instance next, Requester requester) {
    return requester.source() != null
        && InstanceLifetime.hasOwnLease(current)
        && (requester.session() == null || hasDisplaced(current, requester))
        && (hasOtherOpener(current, requester) || current.attributes().containsKey(SENDS_SESSION))
        && !hasEndpoint(current, next);
  }

  /** Returns whether the sender is a process that has lost its id to this instance. */
  static boolean hasDisplaced(Node instance, Requester requester) {
    if (requester.session() != null) {
      return !InstanceLifetime.belongsTo(instance, requester.session());
    }
    Predecessor predecessor = Predecessor.at(requester.source(), instance);
    return predecessor != null
        && !Arrays.equals(
            NetUtil.createByteArrayFromIpAddressString(predecessor.source),
            NetUtil.createByteArrayFromIpAddressString(StoredInstance.scanAddress(instance)));
  }

  /**
   * Returns whether a displaced process may register again. It need not wait for the grace period
   * of a successor that has fallen silent, or for its protection: a process that is heard is better
   * than one that may be dead.
   */
  static boolean isVacant(Node instance) {
    return InstanceStatus.of(instance).isLeaseExpired();
  }

  /** Returns whether the lease is known to have been opened from another address. */
  static boolean hasOtherOpener(Node instance, Requester requester) {
    String opener = opener(instance);
    return opener != null && !opener.equals(requester.source());
  }

  /**
   * Returns the attributes that describe the owner of a new lease.
   *
   * @param replaced the instance that it takes over, or null if it is no takeover
   */
  static PSortedMap<String, String> opened(@Nullable Node replaced, Requester requester) {
    PSortedMap<String, String> attributes =
        requester.sendsSession() ? TreePMap.singleton(SENDS_SESSION, "") : TreePMap.empty();
    String source = replaced == null ? null : opener(replaced);
    if (replaced == null || source == null || source.equals(requester.source())) {
      return attributes;
    }
    var predecessor =
        new Predecessor(source, OriginMark.endpoint(StoredInstance.of(replaced).instance()));
    return attributes.plus(PREDECESSOR, predecessor.encode());
  }

  /**
   * Returns an instance's attributes after a registration that keeps its lease. The sender may be a
   * new process at the same address. It must not stay displaced if it has the predecessor's source.
   */
  static PSortedMap<String, String> kept(Node instance, Requester requester) {
    var attributes = instance.attributes();
    if (requester.session() == null && Predecessor.at(requester.source(), instance) != null) {
      attributes = attributes.minus(PREDECESSOR);
    }
    return requester.sendsSession() && InstanceLifetime.hasOwnLease(instance)
        ? attributes.plus(SENDS_SESSION, "")
        : attributes;
  }

  /** Adds the opener to the attributes of a write that makes another sender the registrant. */
  static PSortedMap<String, String> withOpener(
      PSortedMap<String, String> attributes, Node instance, Requester requester) {
    String opener = opener(instance);
    return opener != null
            && requester.source() != null
            && hasOtherOpener(instance, requester)
            && InstanceLifetime.hasOwnLease(instance)
        ? attributes.plus(OPENER, opener)
        : attributes;
  }

  private static @Nullable String opener(Node instance) {
    Registrant registrant = Registrant.of(instance);
    return instance
        .attributes()
        .getOrDefault(OPENER, registrant == null ? null : registrant.address());
  }

  private static boolean hasEndpoint(Node instance, Instance other) {
    return OriginMark.endpoint(StoredInstance.of(instance).instance())
        .equals(OriginMark.endpoint(other));
  }
}
