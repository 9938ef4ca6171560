package dev.muster.compat.zookeeper;

import dev.muster.compat.zookeeper.model.ZnodeAuthenticator;
import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeQuotas;
import dev.muster.compat.zookeeper.model.ZnodeSession;
import dev.muster.compat.zookeeper.read.ConsistentView;
import dev.muster.compat.zookeeper.write.ZnodeTransaction;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.session.Sessions;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The entry point for the ZooKeeper adapter. Thread-safe. */
public final class ZnodeService {
  private final ReplicatedStore store;
  private final ZnodeAuthenticator authenticator;
  private final ConsistentView view;
  private final ZnodeSessions sessions;
  private final ZnodeQuotas quotas;

  public ZnodeService(
      ReplicatedStore store,
      Sessions sessions,
      ZnodeAuthenticator authenticator,
      boolean enforcesQuotas) {
    this.store = store;
    this.authenticator = authenticator;
    this.view = new ConsistentView(store);
    this.sessions = new ZnodeSessions(store, sessions, view);
    this.quotas = new ZnodeQuotas(enforcesQuotas);
  }

  public ZnodeCaller connect(String address, @Nullable X509Certificate certificate) {
    return new ZnodeCaller(authenticator, address, certificate);
  }

  public ZnodeSessions sessions() {
    return sessions;
  }

  public ConsistentView view() {
    return view;
  }

  public ZnodeTransaction begin(ZnodeCaller caller, ZnodeSession session) {
    return new ZnodeTransaction(store, quotas, caller, session);
  }

  /**
   * Returns whether the caller may sync. A sync sends requests to other members, so it needs
   * permission although it returns no data.
   */
  public boolean maySync(ZnodeCaller caller, @Nullable String path) {
    return caller.canSee(
        Objects.requireNonNullElse(ZnodePaths.resolve(store.local(), path), Path.ROOT));
  }

  /** Returns a revision that includes every acknowledged write, once this node has applied it. */
  public CompletableFuture<Long> sync() {
    return store.linearizable().thenApply(State::revision);
  }

  public ClusterStatus clusterStatus() {
    return store.status();
  }

  /** See {@link ReplicatedStore#hasState}. */
  public boolean hasState() {
    return store.hasState();
  }
}
