package dev.muster.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.client.HostProvider;

/** Gives a ZooKeeper client the nodes in a fixed order, and can block it from reconnecting. */
public final class ZooKeeperRoute implements HostProvider {
  private static final long HELD_SECONDS_MAX = 60;

  private final List<InetSocketAddress> nodes = new ArrayList<>();
  private volatile CountDownLatch released = new CountDownLatch(0);
  private int tried;

  /** Lists all nodes, starting with the given one. */
  public ZooKeeperRoute(MusterCluster cluster, MusterProcess first) {
    add(first);
    cluster.nodes().stream().filter(node -> node != first).forEach(this::add);
  }

  private void add(MusterProcess node) {
    nodes.add(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.zooKeeperPort()));
  }

  /** Blocks reconnection until {@link #release} is called. */
  void hold() {
    released = new CountDownLatch(1);
  }

  void release() {
    released.countDown();
  }

  @Override
  public int size() {
    return nodes.size();
  }

  @Override
  public InetSocketAddress next(long ignored) {
    try {
      if (!released.await(HELD_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the route was never released");
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return nodes.get(tried++ % nodes.size());
  }

  @Override
  public void onConnected() {}

  @Override
  public boolean updateServerList(Collection<InetSocketAddress> all, InetSocketAddress current) {
    return false;
  }
}
