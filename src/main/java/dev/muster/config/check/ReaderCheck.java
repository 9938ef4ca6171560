package dev.muster.config.check;

import dev.muster.config.application.Application;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.application.IndexedApplication;
import dev.muster.config.application.ObservedRead;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.Processes;
import dev.muster.config.check.Verdict.Failure;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.SecretException;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the harms {@code break} and {@code drop}: loads each configuration that a change concerns,
 * before and after the change. Single-use.
 */
final class ReaderCheck {
  /** What a configuration may expect of a change. */
  private enum Claim {
    /** Nothing: its application is new, or has no files of its own after the change. */
    NONE,
    /** It still loads. */
    LOADS,
    /** It still loads, and loses no file, because it is known to be read. */
    FILES
  }

  private final ChangeImpact impact;
  private final ChangeImpact.Terms terms;
  private final Set<String> edited;
  private final LayerSource before;
  private @Nullable LayerSource after;
  private final Breakages breakages;
  private final Drops drops;
  private final Map<String, Failure> failures = new LinkedHashMap<>();
  private boolean isUsed;

  ReaderCheck(ChangeImpact impact, ChangeImpact.Terms terms) {
    this.impact = impact;
    this.terms = terms;
    this.edited = impact.edits.stream().map(Preview.Edit::item).collect(Collectors.toSet());
    this.before = impact.source();
    this.breakages = new Breakages(edited);
    this.drops = new Drops(terms.dropped());
  }

  /** Checks the running configurations with and without canaries, and their processes' rights. */
  Verdict ofRunning() {
    RunningReads reads = impact.reads();
    if (reads == null) {
      return verdict(List.of(), false);
    }
    Set<ClientSpec> requests = impact.requestsOf(edited);
    List<ClientProcess> directReaders = readersOfNewSecrets();
    drops.addFolders(impact);
    if (requests.isEmpty() && directReaders.isEmpty()) {
      return verdict(List.of(), true);
    }
    if (!impact.preview().isApplied()) {
      throw impact.incomplete("Its result could not be computed.");
    }
    Set<String> canaries = terms.canaries().get();
    for (ClientSpec request : requests) {
      if (check(request, rollout -> false, Claim.FILES) && !canaries.isEmpty()) {
        check(request, rollout -> canaries.contains(rollout.item()), Claim.FILES);
      }
    }
    Stream<ClientProcess> concerned =
        Stream.concat(requests.stream().flatMap(reads::processesOf), directReaders.stream());
    return verdict(new Lockouts(impact, before, after()).find(concerned), true);
  }

  /** A process that reads single items keeps its access, unless one of them becomes a secret. */
  private List<ClientProcess> readersOfNewSecrets() {
    List<String> secrets =
        impact.edits.stream().filter(Preview.Edit::writesSecret).map(Preview.Edit::item).toList();
    return ProcessIndex.of(impact.state, impact.namespace).running(secrets, Set.of());
  }

  /** Checks each profile and variant of the known applications, unless a process runs it. */
  Verdict ofStopped() {
    // After an edit that could not be applied, its item would look missing.
    if (!impact.preview().isApplied()) {
      return verdict(List.of(), false);
    }
    CandidateApplications known = impact.applications();
    Set<ClientSpec> checked = impact.requestsOf(edited);
    List<IndexedApplication> candidates = known.all();
    if (candidates.isEmpty() && !impact.isInert()) {
      candidates = known.mayReadThroughSecrets(this::includesItems);
    }
    for (IndexedApplication candidate : candidates) {
      boolean isProtected =
          known.keepsOwnFiles(candidate) || !Processes.areAllRecorded(impact.state);
      Set<ClientSpec> remembered = rememberedReads(candidate);
      boolean isSpringAssumed = mayIgnoreNewFile(candidate.application());
      for (ClientSpec client : candidate.configurations()) {
        if (checked.add(client)) {
          Claim claim = remembered.contains(client) ? Claim.FILES : Claim.LOADS;
          ClientSpec form = isSpringAssumed ? client.throughConfigServer() : client;
          check(form, rollout -> false, isProtected ? claim : Claim.NONE);
        }
      }
    }
    return verdict(List.of(), known.hasKnownReaders());
  }

  /**
   * Returns whether nothing shows how an application is read, and the change adds a file that it
   * never gets if it is a client of Config Server, such as {@code till.json} beside {@code
   * till.yml}.
   */
  private boolean mayIgnoreNewFile(Application application) {
    return application.loader() == Application.Loader.UNKNOWN
        && application.items().stream().anyMatch(LayerName::isSpring)
        && application.files().stream()
            .filter(file ->
                !LayerName.isSpring(file) && LayerName.isNamedAfter(file, application.name()))
            .anyMatch(file -> Configs.find(impact.state, impact.namespace, file) == null);
  }

  private boolean includesItems(ClientSpec client, String item) {
    Node node = Configs.find(before.state, impact.namespace, item);
    try {
      return node != null
          && before.isSecret(item, node)
          && before.read(client, item, node).namesOtherItems();
    } catch (SecretException unreadable) {
      return false; // The search would end at this secret, before any changed item.
    }
  }

  /**
   * Returns the configurations that an application has recently read. Their labels are not
   * remembered, so each variant counts unless running processes show which ones are in use.
   */
  private Set<ClientSpec> rememberedReads(IndexedApplication candidate) {
    Set<ClientSpec> reads = new HashSet<>();
    if (terms.dropped().isEmpty()) {
      return reads;
    }
    String name = candidate.name();
    boolean isRunning =
        !ProcessIndex.of(impact.state, impact.namespace).running(Set.of(), Set.of(name)).isEmpty();
    for (Node node : ObservedRead.nodesOf(impact.state, impact.namespace, name)) {
      if (ObservedRead.decode(impact.namespace, node)
          instanceof ObservedRead.Effective(ClientSpec client)) {
        reads.add(client);
        if (!isRunning) {
          candidate.labelSets().forEach(labels -> reads.add(client.withLabels(labels)));
        }
      }
    }
    return reads;
  }

  /** Notes what a configuration suffers. Returns whether it was seen to load after the change. */
  private boolean check(ClientSpec client, Predicate<Rollout> canaries, Claim claim) {
    if (!before.budget.trySearch()) {
      return false;
    }
    var comparison = new Comparison(before, after(), client, canaries);
    Failure failure = comparison.failure();
    isUsed |=
        comparison.after.failure() instanceof SecretException
            || !Collections.disjoint(comparison.after.items, edited);
    if (failure == null) {
      if (claim == Claim.FILES) {
        drops.add(comparison);
      }
    } else if (claim != Claim.NONE && comparison.breaks() && isHarm(failure)) {
      breakages.add(failure);
    } else if (!Collections.disjoint(failure.items(), edited)) {
      failures.putIfAbsent(failure.error().detail(), failure);
    }
    return failure == null;
  }

  private boolean isHarm(Failure failure) {
    MusterException error = failure.error();
    // Only a reader makes an item an env file, so only a running one can insist on that syntax.
    return error.code() != ErrorCode.UNREADABLE_LAYER
        || !(error.member("item") instanceof String item
            && failure.client().envFiles().contains(item))
        || impact.requestsOf(Set.of(item)).contains(failure.client());
  }

  private LayerSource after() {
    if (after == null) {
      after = before.after(impact.preview());
    }
    return after;
  }

  private Verdict verdict(List<HarmFinding> lockouts, boolean hasFoundAll) {
    return new Verdict(
        Stream.of(breakages.findings(), lockouts, drops.findings()).flatMap(List::stream).toList(),
        List.copyOf(failures.values()),
        isUsed,
        hasFoundAll && !before.budget.hasRefused());
  }
}
