package dev.muster.protocol.zookeeper;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/** Who may do what, and how it reads. */
final class AccessLists {
  /** Anybody may do anything; it goes without saying. */
  static final List<ACL> OPEN = Ids.OPEN_ACL_UNSAFE;

  /** What a client says of itself; the last ones are not believed. */
  static final List<RawRequest> IDENTITIES =
      List.of(
          RawRequest.auth("digest", "ann:secret"),
          RawRequest.auth("digest", "ben:secret"),
          RawRequest.auth("ip", "127.0.0.1"),
          RawRequest.auth("nonsense", "ann"));

  /** Digests are those of {@code ann:secret} and {@code ben:secret}. */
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

  private AccessLists() {}

  /** In no order, since none is promised for the identities that {@code auth} stands for. */
  static String text(@Nullable List<ACL> acl) {
    if (acl == null) return "null";
    return acl.stream()
        .map(entry -> text(entry.getId()) + ":" + Integer.toBinaryString(entry.getPerms()))
        .sorted()
        .toList()
        .toString();
  }

  private static String text(Id id) {
    return id.getScheme() + ":" + id.getId();
  }
}
