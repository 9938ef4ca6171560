package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.MusterNamespace.Item;
import dev.muster.migration.compare.SpringClient.Property;
import dev.muster.migration.compare.SpringClient.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the properties of Spring applications, and the plain files beside them. */
public final class SpringReader {
  private static final String V2 = "application/vnd.spring-cloud.config-server.v2+json";
  private static final Pattern GROUP = Pattern.compile("spring\\.profiles\\.group\\.([^\\[]+).*");
  private static final Pattern ENCRYPTED_KEY =
      Pattern.compile("([\\w-]{1,64})[\"']?[ \\t]*[:=]\\s*[\"']?\\{cipher}");

  private final ComparedServer old;
  private final @Nullable String label;
  private final boolean musterHasLabel;
  private final List<Item> items;
  private final Set<String> encryptedKeys;
  private final Map<String, List<String>> patternClients;

  private SpringReader(
      ComparedServer old, @Nullable String label, boolean musterHasLabel, List<Item> items) {
    this.old = old;
    this.label = label == null ? null : escape(label);
    this.musterHasLabel = musterHasLabel;
    this.items = items;
    this.patternClients = SpringApplications.patternClients(items);
    this.encryptedKeys =
        items.stream()
            .filter(item -> item.content().contains("{cipher}"))
            .flatMap(item -> ENCRYPTED_KEY.matcher(item.content()).results())
            .map(match -> match.group(1))
            .collect(Collectors.toSet());
  }

  /**
   * Plans the comparison. Both servers get the label, and the applications come from the namespace
   * that serves it. If none does, a namespace without a Git source is taken to hold the label, and
   * one with a source fails the comparison.
   */
  public static ComparisonPlan plan(
      ComparedServer old,
      String credentials,
      MusterNamespace muster,
      @Nullable String label,
      List<String> extraApps,
      List<String> extraProfiles) {
    ComparedServer adapter = muster.adapter("/spring");
    String namespace = label == null ? muster.namespace() : namespaceOf(label, muster, adapter);
    List<Item> items =
        (namespace == null ? muster : new MusterNamespace(muster.server(), namespace)).items(true);
    return new SpringReader(old.authenticated(credentials), label, namespace != null, items)
        .plan(adapter, extraApps, extraProfiles);
  }

  /** Returns the namespace that serves a label, or null if none does and Git is not followed. */
  private static @Nullable String namespaceOf(
      String label, MusterNamespace muster, ComparedServer adapter) {
    var response = adapter.get("/%s/default/%s", SpringApplications.SHARED, escape(label));
    if (!response.isMissing()) {
      String namespace = response.header("Muster-Namespace");
      return namespace.isEmpty() ? muster.namespace() : namespace;
    }
    if (muster.mayHaveSource()) {
      throw new ReadException(
          "Muster does not serve the label '" + label + "'. Add it to the source's 'labels'.",
          true);
    }
    return null;
  }

  private static String escape(String name) {
    return name.replace("/", "(_)");
  }

  private ComparisonPlan plan(
      ComparedServer muster, List<String> extraApps, List<String> extraProfiles) {
    Set<String> shared = new TreeSet<>(extraProfiles);
    fetch(old, SpringApplications.SHARED, SpringClient.DEFAULT).stream()
        .flatMap(source -> source.values().keySet().stream())
        .flatMap(key -> GROUP.matcher(key).results())
        .forEach(group -> shared.add(group.group(1)));
    List<String> named = new ArrayList<>(extraApps);
    for (String client : patternClients.values().stream().flatMap(List::stream).toList()) {
      named.add(client.substring(0, client.lastIndexOf('/')));
      shared.add(client.substring(client.lastIndexOf('/') + 1));
    }
    Map<String, Set<String>> apps = SpringApplications.profiles(items, named, shared);
    List<Query> queries = new ArrayList<>();
    Set<String> allProfiles = new TreeSet<>();
    for (String platform : SpringApplications.platforms(items)) {
      String suffix = platform.equals(SpringClient.NO_PLATFORM) ? "" : " on " + platform;
      apps.forEach((app, profiles) -> {
        allProfiles.addAll(profiles);
        for (String profile : profiles) {
          var client = new SpringClient(profile, platform);
          queries.add(
              Query.of(
                  app + "/" + profile + suffix,
                  server -> Optional.of(properties(server, app, client))));
        }
      });
    }
    items.stream()
        .filter(item -> !SpringApplications.isPropertySource(item))
        .filter(item -> !item.name().equals(SpringApplications.LAYOUT))
        .forEach(
            item -> queries.add(Query.of("file " + item.name(), server -> file(server, item))));
    List<String> notes = new ArrayList<>();
    notes.add("Applications: " + String.join(" ", apps.keySet()));
    notes.add("Profiles: " + String.join(" ", allProfiles));
    notes.add(
        "Config Server cannot list applications, so these come from Muster's items."
            + " Add others with --app and --profile.");
    if (!musterHasLabel) {
      notes.add(
          "Muster was read without the label, because this namespace has no Git source and"
              + " responds to the label with 404.");
    }
    return new ComparisonPlan(old, muster, queries, notes);
  }

  private List<Source> fetch(ComparedServer server, String app, String profiles) {
    ComparedServer v2 = server.with("Accept", V2);
    var response =
        label != null && (musterHasLabel || server.equals(old))
            ? v2.get("/%s/%s/%s", escape(app), profiles, label)
            : v2.get("/%s/%s", escape(app), profiles);
    return response.json("/propertySources").valueStream().map(Source::parse).toList();
  }

  private Map<String, ComparedValue> properties(
      ComparedServer server, String app, SpringClient client) {
    Map<String, ComparedValue> values = new TreeMap<>();
    client
        .load(profiles -> fetch(server, app, profiles))
        .forEach((key, property) ->
            values.put(
                key,
                new ComparedValue(
                    text(property.value()) + (property.shadowed() ? " (overridden)" : ""),
                    () -> isSecret(key, property))));
    return values;
  }

  private Optional<Map<String, ComparedValue>> file(ComparedServer server, Item item) {
    // Only a client that matches a repository's pattern gets its files.
    String client =
        patternClients.getOrDefault(item.repository(), List.of()).stream().findFirst().orElse("");
    int slash = client.lastIndexOf('/');
    String app = slash < 0 ? SpringApplications.folder(item) : escape(client.substring(0, slash));
    String profile = slash < 0 ? SpringClient.DEFAULT : client.substring(slash + 1);
    ComparedServer any = server.with("Accept", "*/*");
    var response =
        label != null && (musterHasLabel || server.equals(old))
            ? any.get("/%s/%s/%s/%s", app, profile, label, item.file())
            : any.get("/%s/%s/%s?useDefaultLabel", app, profile, item.file());
    if (response.isMissing()) {
      return Optional.empty();
    }
    String text = ComparedValue.of(response.bytes(), true).text();
    return Optional.of(Map.of("content", new ComparedValue(text, () -> !isPlaintext(text))));
  }

  /**
   * Returns whether a value may be secret. A response does not mark decrypted strings, so only
   * strings that Muster stores in plaintext are safe to print.
   */
  private boolean isSecret(String key, Property property) {
    return encryptedKeys.contains(key.substring(key.lastIndexOf('.') + 1))
        || items.stream()
            .anyMatch(item ->
                item.secret()
                    && property.source().replace('~', '-').contains(item.name().replace('~', '-')))
        || !(property.value().isNumber()
            || property.value().isBoolean()
            || isPlaintext(text(property.value())));
  }

  private boolean isPlaintext(String text) {
    return items.stream().anyMatch(item -> item.content().contains(text));
  }

  private static String text(JsonNode value) {
    return value.isValueNode() ? value.asText() : value.toString();
  }
}
