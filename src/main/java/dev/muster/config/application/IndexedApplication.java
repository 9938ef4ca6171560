package dev.muster.config.application;

import dev.muster.config.application.Application.Loader;
import dev.muster.config.effective.layer.ClientSpec;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * An entry of the {@link ApplicationIndex}.
 *
 * @param requests the configurations that its processes read, or else the one that it presumably
 *     reads
 * @param labelSets the labels that select a variant or a document of its files
 * @param outlines those of the items that its scan parsed; empty if their values mattered too
 * @param hasReads whether it has any {@link ObservedRead}
 * @param hasSecret whether a file is a secret, whose includes the index cannot see
 * @param stems what it depends on, for the {@link ReaderIndex}
 */
public record IndexedApplication(
    Application application,
    List<ClientSpec> requests,
    ProfileParents parents,
    List<SortedMap<String, String>> labelSets,
    List<Outline> outlines,
    boolean hasReads,
    boolean hasSecret,
    Set<String> stems) {
  /** Replaces the stems after an incomplete scan. It is looked up like an item's name. */
  static final String ANY_ITEM = "*";

  public String name() {
    return application.name();
  }

  /** Returns false if a limit has ended the scan, so that the application may read any item. */
  boolean isComplete() {
    return !stems.contains(ANY_ITEM);
  }

  boolean reads(String item) {
    return !isComplete() || Collections.binarySearch(application.files(), item) >= 0;
  }

  /** Returns the application with the profiles, labels and items that it has after a change too. */
  IndexedApplication union(IndexedApplication later) {
    Application other = later.application;
    // A file that no longer parses hides the keys that revealed the loader.
    IndexedApplication rules = other.loader() == Loader.UNKNOWN ? this : later;
    return new IndexedApplication(
        new Application(
            name(),
            union(application.profiles(), other.profiles()),
            union(application.items(), other.items()),
            union(application.files(), other.files()),
            union(application.absentFiles(), other.absentFiles()),
            rules.application.loader()),
        rules.requests,
        later.parents,
        Stream.concat(labelSets.stream(), later.labelSets.stream()).distinct().toList(),
        outlines,
        hasReads,
        hasSecret || later.hasSecret,
        later.isComplete() ? stems : later.stems);
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().sorted().toList();
  }

  /**
   * Returns each request without a profile, with each profile and its parents, and as it was made.
   */
  public List<ClientSpec> clients() {
    return clients(requests, application.profiles()).stream()
        .map(this::withParents)
        .distinct()
        .toList();
  }

  /** Returns each of the {@link #clients} without labels, and with each of the label sets. */
  public List<ClientSpec> configurations() {
    return clients().stream().flatMap(client -> labelled(client, labelSets).stream()).toList();
  }

  /** Adds the parent profiles, unless a process has shown that it requests none. */
  ClientSpec withParents(ClientSpec client) {
    return client.configServer() != null || requests.contains(client)
        ? client
        : client.withProfiles(parents.expand(client.profiles()));
  }

  static List<ClientSpec> clients(List<ClientSpec> requests, Collection<String> profiles) {
    Set<ClientSpec> clients = new LinkedHashSet<>();
    for (ClientSpec request : requests) {
      clients.add(request.withProfiles(List.of()));
      profiles.forEach(profile -> clients.add(request.withProfiles(List.of(profile))));
      clients.add(request);
    }
    return List.copyOf(clients);
  }

  /** Returns a client without labels, and with each of the label sets. */
  static List<ClientSpec> labelled(
      ClientSpec client, Collection<SortedMap<String, String>> labelSets) {
    return Stream.concat(Stream.of(client), labelSets.stream().map(client::withLabels)).toList();
  }

  /** Estimates the memory of this entry. */
  int bytes() {
    return 1_000
        + 400 * (requests.size() + labelSets.size())
        + 100 * (application.files().size() + application.items().size() + stems.size())
        + 100 * application.absentFiles().size()
        + 200 * outlines.size()
        + 60 * (application.profiles().size() + parents.byProfile().size());
  }
}
