package dev.muster.compat.zookeeper;

import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus.Member;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Lists the cluster's members in {@code /zookeeper/config}. The list is stored, so its stat and
 * watches work like any znode's.
 *
 * <p>The lines omit the optional client address. Curator would replace its connect string with
 * those addresses, and a node cannot know whether a client reaches it through TLS or a proxy.
 */
public final class EnsembleConfig extends Job {
  private static final long POLL_MILLIS = 1_000;

  /** Elections use the cluster port, but ZooKeeper's parser requires two different ports. */
  private static final Pattern LINE = Pattern.compile("server\\.(\\d{1,9})=(.+):0:[a-z]+\n");

  private final Supplier<List<Member>> members;

  public EnsembleConfig(Leadership leader, Supplier<List<Member>> members) {
    super(leader, "the update of /zookeeper/config");
    this.members = members;
  }

  @Override
  protected boolean isDue(State state) {
    // The first ZooKeeper session creates the node.
    return millisSinceStart() >= POLL_MILLIS && state.tree().find(ZnodePaths.CONFIG) != null;
  }

  @Override
  protected void run(State state) {
    Node node = Objects.requireNonNull(state.tree().find(ZnodePaths.CONFIG));
    List<Member> current = members.get();
    String stored = node.data().utf8();
    String servers = current.size() > 1 ? serverLines(current, stored) : "";
    boolean isUserData = !stored.isEmpty() && !stored.startsWith("server.");
    if (isUserData || servers.equals(stored.substring(0, stored.lastIndexOf('\n') + 1))) {
      return;
    }
    String text =
        servers.isEmpty() ? "" : servers + "version=" + Long.toHexString(state.revision());
    submit(
        List.of(new Guard.Modified(ZnodePaths.CONFIG, node.stat().modifiedRevision())),
        List.of(new Change.SetData(ZnodePaths.CONFIG, Bytes.utf8(text))));
  }

  /** Members keep their stored server ids, and new ones get the next numbers. */
  private static String serverLines(List<Member> current, String stored) {
    Map<String, Integer> ids = new HashMap<>();
    LINE.matcher(stored)
        .results()
        .forEach(line -> ids.put(line.group(2), Integer.valueOf(line.group(1))));
    int lastId = ids.values().stream().reduce(0, Math::max);
    Map<Integer, String> lines = new TreeMap<>();
    for (Member member : current) {
      if (member.address() != null) {
        // ZooKeeper's parser needs brackets around an IPv6 address.
        String address = member.address().replaceFirst("^([^\\[]*:.*):", "[$1]:");
        int id = ids.getOrDefault(address, lastId + 1);
        lastId = Math.max(lastId, id);
        lines.put(
            id,
            "server.%s=%s:0:%s\n"
                .formatted(id, address, member.role() == Role.VOTER ? "participant" : "observer"));
      }
    }
    return String.join("", lines.values());
  }
}
