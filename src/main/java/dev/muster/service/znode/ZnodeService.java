package dev.muster.service.znode;

import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.ledger.ClusterStatus;
import dev.muster.ledger.Ledger;
import dev.muster.session.Sessions;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The entry point for the ZooKeeper adapter. Thread-safe. */
public final class ZnodeService {
  private final Ledger ledger;
  private final ZnodeAuthenticator authenticator;
  private final ConsistentView view;
  private final ZnodeSessions sessions;
  private final Quotas quotas;

  public ZnodeService(
      Ledger ledger, Sessions sessions, ZnodeAuthenticator authenticator, boolean enforcesQuotas) {
    this.ledger = ledger;
    this.authenticator = authenticator;
    this.view = new ConsistentView(ledger);
    this.sessions = new ZnodeSessions(ledger, sessions, view);
    this.quotas = new Quotas(enforcesQuotas);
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

  public Transaction begin(ZnodeCaller caller, ZnodeSession session) {
    return new Transaction(ledger, quotas, caller, session);
  }

  /** A sync costs a log entry, so it needs permission although it returns no data. */
  public boolean maySync(ZnodeCaller caller, @Nullable String path) {
    return caller.canSee(
        Objects.requireNonNullElse(ZnodePaths.resolve(ledger.local(), path), Path.ROOT));
  }

  /** Returns a revision that includes every acknowledged write, once this node has applied it. */
  public CompletableFuture<Long> sync() {
    return ledger.fresh().thenApply(State::revision);
  }

  public ClusterStatus clusterStatus() {
    return ledger.status();
  }
}
