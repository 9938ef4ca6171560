package dev.muster.store.raft.admission;

import dev.muster.store.core.Feature;
import dev.muster.store.raft.spi.PeerFilter;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jgroups.raft.util.Utils;

/**
 * Keeps out the processes that run a release before the previous one, as a partition would.
 *
 * <p>Two processes first exchange only pings. Once they reach each other, each announces its {@link
 * MemberCapabilities}, and is admitted if it supports every feature of the previous release.
 */
public final class ReleaseCheck implements PeerFilter {
  private static final Logger LOG = Logger.getLogger(ReleaseCheck.class);

  /** Every restart brings a new address. Running processes soon announce themselves again. */
  private static final int PROCESSES_MAX = 10_000;

  private final Map<Address, Boolean> isSupported = new ConcurrentHashMap<>();

  public void onAnnouncement(Address process, Set<Feature> features) {
    record(process, features.containsAll(Feature.RELEASED));
  }

  @Override
  public void onOutdatedPing(Address process) {
    record(process, false);
  }

  private void record(Address process, boolean verdict) {
    if (isSupported.size() >= PROCESSES_MAX) {
      isSupported.clear();
    }
    if (isSupported.put(process, verdict) == null && !verdict) {
      LOG.errorf(
          "Refusing the member %1$s, which runs a release before %2$s. Either stop all members and"
              + " start them on this release, or upgrade them one at a time to %2$s first."
              + " See docs/operations/upgrading.md.",
          Utils.extractRaftId(process), Feature.PREVIOUS_RELEASE);
    }
  }

  @Override
  public boolean isAdmitted(Address process) {
    return isSupported.getOrDefault(process, false);
  }

  @Override
  public boolean isRefused(Address process) {
    return !isSupported.getOrDefault(process, true);
  }
}
