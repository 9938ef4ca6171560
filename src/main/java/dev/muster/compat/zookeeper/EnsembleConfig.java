package dev.muster.compat.zookeeper;

import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus.Member;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A leader task that lists the cluster's members in {@code /zookeeper/config}. The list is stored,
 * so its stat and watches work like any znode's.
 *
 * <p>The lines omit the optional client address. Curator would replace its connect string with
 * those addresses, and a node cannot know whether a client reaches it through TLS or a proxy.
 */
public final class EnsembleConfig implements LeaderTask {
  private static final long POLL_MILLIS = 1_000;

  /** Elections use the cluster port, but ZooKeeper's parser requires two different ports. */
  private static final Pattern LINE = Pattern.compile("server\\.(\\d{1,9})=(.+):0:[a-z]+\n");

  private final ReplicatedStore store;
  private final Supplier<List<Member>> members;
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextPollMillis;
  private CompletableFuture<?> update = CompletableFuture.completedFuture(null);

  public EnsembleConfig(ReplicatedStore store, Supplier<List<Member>> members) {
    this.store = store;
    this.members = members;
  }

  @Override
  public void begin(LeaderTerm term) {
    leaderTerm = term;
    nextPollMillis = 0;
  }

  @Override
  public void tick(long termMillis) {
    if (termMillis < nextPollMillis || !update.isDone()) {
      return;
    }
    Node node = store.local().tree().find(ZnodePaths.CONFIG);
    if (node != null) { // The first ZooKeeper session creates it.
      nextPollMillis = termMillis + POLL_MILLIS;
      Guard fence = leaderTerm.fence();
      update = publish(members.get(), node, fence);
    }
  }

  @Override
  public void end() {}

  private CompletableFuture<?> publish(List<Member> current, Node node, Guard fence) {
    String stored = node.data().utf8();
    String servers = current.size() > 1 ? serverLines(current, stored) : "";
    boolean isUserData = !stored.isEmpty() && !stored.startsWith("server.");
    if (isUserData || servers.equals(stored.substring(0, stored.lastIndexOf('\n') + 1))) {
      return CompletableFuture.completedFuture(null);
    }
    String text =
        servers.isEmpty() ? "" : servers + "version=" + Long.toHexString(store.local().revision());
    return store.submit(
        new Command.Transact(
            List.of(fence, new Guard.Modified(ZnodePaths.CONFIG, node.stat().modifiedRevision())),
            List.of(new Change.SetData(ZnodePaths.CONFIG, Bytes.utf8(text)))));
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
