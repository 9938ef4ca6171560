package dev.muster.service.coordination;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.Contender;
import dev.muster.coordination.sync.Synchronizer;
import dev.muster.service.RequestLimits;
import dev.muster.service.Seconds;
import dev.muster.service.Versioned;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Builds lock, election and semaphore responses. Holder and waiter lists are truncated. */
public final class SyncViews {
  public static final String READ = "read";
  public static final String WRITE = "write";

  private static final int LISTED_MAX = RequestLimits.PAGE_ITEMS_DEFAULT;

  private final State state;
  private final Synchronizer sync;

  SyncViews(State state, Synchronizer sync) {
    this.state = state;
    this.sync = sync;
  }

  public record SyncSummary(String name, boolean held, long holders, long waiters, long revision) {}

  public record SemaphoreSummary(
      String name,
      boolean held,
      long holders,
      long waiters,
      long permits,
      long free,
      long revision) {}

  /** An expired session's claim ({@code keptBack}). It blocks others during the lock delay. */
  public record LockDelay(String session, long token, Number lockDelaySeconds) {}

  public record LockHolder(
      String session,
      String owner,
      @Schema(enumeration = {READ, WRITE}) String mode,
      long token,
      long sinceMillis,
      @Nullable String note) {}

  public record LockWaiter(
      String session,
      String owner,
      @Schema(enumeration = {READ, WRITE}) String mode,
      long sinceMillis,
      @Nullable String note,
      long position,
      @Nullable List<String> together,
      List<String> waitsFor) {}

  public record Lock(
      String name,
      boolean held,
      List<LockHolder> holders,
      List<LockWaiter> waiters,
      long revision,
      Number lockDelaySeconds,
      long holdersTotal,
      long waitersTotal,
      List<LockDelay> keptBack) {}

  public record PermitHolder(
      String session,
      String owner,
      long permits,
      long token,
      long sinceMillis,
      @Nullable String note) {}

  public record PermitWaiter(
      String session,
      String owner,
      long permits,
      long sinceMillis,
      @Nullable String note,
      long position,
      @Nullable List<String> together,
      List<String> waitsFor) {}

  public record Semaphore(
      String name,
      boolean held,
      List<PermitHolder> holders,
      List<PermitWaiter> waiters,
      long permits,
      long free,
      long revision,
      Number lockDelaySeconds,
      long holdersTotal,
      long waitersTotal,
      List<LockDelay> keptBack) {}

  public record Leader(
      String session,
      String owner,
      @Schema(ref = "Proclamation") Object proclamation,
      long term,
      long sinceMillis,
      @Nullable String note) {}

  public record Candidate(
      String session,
      String owner,
      @Schema(ref = "Proclamation") Object proclamation,
      long sinceMillis,
      @Nullable String note,
      long position,
      @Nullable List<String> together,
      List<String> waitsFor) {}

  public record Election(
      String name,
      long revision,
      Number lockDelaySeconds,
      @Nullable Leader leader,
      List<Candidate> candidates,
      long candidatesTotal,
      List<LockDelay> keptBack) {}

  /** The constructor of a holder record. The kinds differ only in what is claimed. */
  private interface HolderFactory<C, T> {
    T create(
        String session, String owner, C claimed, long token, long since, @Nullable String note);
  }

  private interface WaiterFactory<C, T> {
    T create(
        String session,
        String owner,
        C claimed,
        long since,
        @Nullable String note,
        long position,
        @Nullable List<String> together,
        List<String> waitsFor);
  }

  SyncSummary summary() {
    int holders = sync.holdersCount();
    return new SyncSummary(
        sync.key().name(), holders > 0, holders, sync.waitersCount(), revision());
  }

  SemaphoreSummary semaphoreSummary() {
    SyncSummary summary = summary();
    long free = Math.max(0, sync.freePermits());
    return new SemaphoreSummary(
        summary.name,
        summary.held,
        summary.holders,
        summary.waiters,
        sync.capacity(),
        free,
        summary.revision);
  }

  Lock lock() {
    SyncSummary summary = summary();
    List<LockHolder> holders = holders(SyncViews::mode, LockHolder::new);
    List<LockWaiter> waiters = waiters(SyncViews::mode, LockWaiter::new);
    return new Lock(
        summary.name,
        summary.held,
        holders,
        waiters,
        summary.revision,
        delay(),
        summary.holders,
        summary.waiters,
        delayed());
  }

  Semaphore semaphore() {
    SemaphoreSummary summary = semaphoreSummary();
    Function<Contender, Long> permits = each -> (long) each.permits();
    return new Semaphore(
        summary.name,
        summary.held,
        holders(permits, PermitHolder::new),
        waiters(permits, PermitWaiter::new),
        summary.permits,
        summary.free,
        summary.revision,
        delay(),
        summary.holders,
        summary.waiters,
        delayed());
  }

  Election election() {
    List<Leader> leaders = holders(SyncViews::proclamation, Leader::new);
    Leader leader = leaders.isEmpty() ? null : leaders.get(0);
    List<Candidate> candidates = waiters(SyncViews::proclamation, Candidate::new);
    return new Election(
        sync.key().name(), revision(), delay(), leader, candidates, sync.waitersCount(), delayed());
  }

  private <C, T> List<T> holders(Function<Contender, C> claimed, HolderFactory<C, T> factory) {
    return sync.holders().stream()
        .limit(LISTED_MAX)
        .map(each ->
            factory.create(
                SessionId.format(each.session()),
                owner(each),
                claimed.apply(each),
                each.revision(),
                each.sinceMillis(),
                note(each)))
        .toList();
  }

  private <C, T> List<T> waiters(Function<Contender, C> claimed, WaiterFactory<C, T> factory) {
    List<Contender> all = sync.waiters();
    List<T> listed = new ArrayList<>();
    for (int i = 0; i < Math.min(all.size(), LISTED_MAX); i++) {
      Contender each = all.get(i);
      List<Long> blockers =
          i == 0 ? sync.blockersOf(state, each) : List.of(all.get(i - 1).session());
      listed.add(
          factory.create(
              SessionId.format(each.session()),
              owner(each),
              claimed.apply(each),
              each.sinceMillis(),
              note(each),
              i + 1L,
              each.together().isEmpty() ? null : List.copyOf(each.together().keySet()),
              blockers.stream().map(SessionId::format).toList()));
    }
    return listed;
  }

  private List<LockDelay> delayed() {
    return sync.lockDelays().stream()
        .limit(LISTED_MAX)
        .map(each ->
            new LockDelay(
                SessionId.format(each.session()),
                each.revision(),
                Seconds.ofMillis(each.delayMillis())))
        .toList();
  }

  private Number delay() {
    return Seconds.ofMillis(sync.settings().lockDelayMillis());
  }

  private long revision() {
    return sync.node() == null ? Versioned.ABSENT : sync.node().stat().subtreeRevision();
  }

  private String owner(Contender contender) {
    Session session = state.sessions().get(contender.session());
    return session == null ? "" : session.owner();
  }

  private static @Nullable String note(Contender contender) {
    return contender.note().isEmpty() ? null : contender.note();
  }

  static String mode(Contender contender) {
    return contender.permits() == Claim.ALL ? WRITE : READ;
  }

  static Object proclamation(Contender contender) {
    return new RawValue(contender.data().isEmpty() ? "{}" : contender.data().utf8());
  }
}
