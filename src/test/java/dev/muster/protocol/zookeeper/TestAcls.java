package dev.muster.protocol.zookeeper;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** ACLs and credentials for the differential tests. */
final class TestAcls {
  /** Grants everything to everyone. Request descriptions omit this default. */
  static final List<ACL> OPEN = Ids.OPEN_ACL_UNSAFE;

  /** Auth requests that a client may send. The last has an unknown scheme and fails. */
  static final List<RawRequest> AUTH_REQUESTS =
      List.of(
          RawRequest.auth("digest", "ann:secret"),
          RawRequest.auth("digest", "ben:secret"),
          RawRequest.auth("ip", "127.0.0.1"),
          RawRequest.auth("nonsense", "ann"));

  /** The digest ID of {@code ann:secret}. {@link #BEN} is that of {@code ben:secret}. */
  private static final Id ANN = new Id("digest", "ann:7RJfAeIvrl4zdj6sS2fXrQHDvHM=");

  private static final Id BEN = new Id("digest", "ben:PC0ZklqkbevtIFBcBaL/OQ9DLeA=");

  /** kazoo's CREATOR_ALL_ACL as it arrives on the wire. */
  static final List<ACL> NULL_ID_CREATOR = List.of(new ACL(Perms.ALL, new Id("auth", null)));

  static final List<List<ACL>> CHOICES =
      Collections.unmodifiableList(
          Arrays.asList(
              Ids.CREATOR_ALL_ACL,
              NULL_ID_CREATOR,
              Ids.READ_ACL_UNSAFE,
              List.of(new ACL(Perms.ALL, ANN)),
              List.of(new ACL(Perms.ALL, BEN), new ACL(Perms.READ, ANN)),
              List.of(new ACL(Perms.ALL & ~Perms.READ, Ids.ANYONE_ID_UNSAFE)),
              List.of(new ACL(Perms.ALL & ~Perms.CREATE, Ids.ANYONE_ID_UNSAFE)),
              List.of(new ACL(Perms.ALL & ~Perms.DELETE, Ids.ANYONE_ID_UNSAFE)),
              List.of(new ACL(Perms.ALL & ~Perms.ADMIN, Ids.ANYONE_ID_UNSAFE)),
              List.of(new ACL(Perms.ALL, new Id("ip", "127.0.0.0/8"))),
              List.of(new ACL(Perms.ALL, new Id("ip", "10.0.0.1"))),
              List.of(new ACL(Perms.ALL, new Id("ip", "nowhere"))),
              List.of(new ACL(Perms.ALL, new Id("digest", "ann"))),
              List.of(new ACL(Perms.ALL, new Id("world", "ann"))),
              List.of(new ACL(Perms.ALL, new Id("nonsense", "ann"))),
              List.of(new ACL(Perms.ALL, new Id("sasl", "ann/host@EXAMPLE.TEST"))),
              List.of(new ACL(Perms.ALL, new Id("sasl", "ann@two@realms"))),
              List.of(new ACL(0, Ids.ANYONE_ID_UNSAFE)),
              List.of(),
              null));

  private TestAcls() {}

  /**
   * Formats an ACL in sorted order, because the order of the IDs that {@code auth} expands to is
   * unspecified.
   */
  static String format(@Nullable List<ACL> acl) {
    if (acl == null) return "null";
    return acl.stream()
        .map(entry -> format(entry.getId()) + ":" + Integer.toBinaryString(entry.getPerms()))
        .sorted()
        .toList()
        .toString();
  }

  private static String format(Id id) {
    return id.getScheme() + ":" + id.getId();
  }
}
