package dev.muster.spring.config;

import dev.muster.spring.config.KeyReaders.Reads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;

/** Finds the keys whose old values are still in use somewhere. Not thread-safe. */
final class RestartKeys {
  private final ConfigurableApplicationContext context;
  private final KeyReaders readers;
  private final FieldAccesses code;
  private final Values initial;
  private final @Nullable GatewayRoutes routes;

  private record Copier(String bean, String properties) {}

  private record Property(String bean, ConfigurationPropertyName name) {}

  /** The values that beans took out of properties beans while they were created. */
  private final Map<Copier, Reads> copies = new HashMap<>();

  /** The properties that rebinding could not update. */
  private final Map<Property, Reads> unapplied = new HashMap<>();

  RestartKeys(
      ConfigurableApplicationContext context,
      KeyReaders readers,
      FieldAccesses code,
      Values initial,
      @Nullable GatewayRoutes routes) {
    this.context = context;
    this.readers = readers;
    this.code = code;
    this.initial = initial;
    this.routes = routes;
  }

  /** Records what other beans have copied from a properties bean that is about to change. */
  void findCopies(ConfiguredBean properties, List<ConfiguredBean> all, Values values) {
    Set<String> dependents = properties.dependents();
    for (ConfiguredBean bean : all) {
      if (dependents.contains(bean.name()) && bean != properties && !bean.isRecreated()) {
        copies.computeIfAbsent(
            new Copier(bean.name(), properties.name()),
            copier -> new Reads(code.copiedBy(bean, properties), values));
      }
    }
  }

  /** Records the properties that a bean did not take from a change, and forgets those it took. */
  void onRebound(ConfiguredBean bean, Change change, Set<ConfigurationPropertyName> left) {
    unapplied
        .keySet()
        .removeIf(old ->
            old.bean.equals(bean.name()) && change.touches(old.name) && !left.contains(old.name));
    left.forEach(name ->
        unapplied.putIfAbsent(
            new Property(bean.name(), name), new Reads(Set.of(name), change.before())));
  }

  /** Returns the keys that a reader holds with an old value, each with its current one. */
  Map<String, String> find(List<ConfiguredBean> beans, Values current) {
    Map<Values, Change> changes = new HashMap<>();
    Function<Reads, Change> since =
        reads ->
            changes.computeIfAbsent(
                Objects.requireNonNullElse(reads.values(), initial),
                old -> Change.between(old, current));
    Map<String, Reads> held = new HashMap<>(readers.all());
    Map<String, ConfiguredBean> libraries = new HashMap<>();
    for (ConfiguredBean bean : beans) {
      if (bean.isRecreated()) {
        held.remove(bean.name());
      } else if (bean.isRebindable() && bean.isOwn()) {
        held.computeIfPresent(bean.name(), (name, reads) -> injected(bean, reads));
      } else if (bean.isRebindable()) {
        libraries.put(bean.name(), bean);
      }
    }
    Map<String, String> keys = new TreeMap<>();
    Map<ConfigurationPropertyName, Set<String>> awaited = new HashMap<>();
    held.forEach((reader, reads) -> {
      Change change = since.apply(reads);
      ConfiguredBean library = libraries.get(reader);
      for (ConfigurationPropertyName name :
          library == null ? outdated(reads, change) : outdatedIn(library, reads, change)) {
        Optional<String> type = lookingUp(reader, name, beans);
        if (type.isEmpty() || !readers.rereads().follows(type.get(), name)) {
          keys.put(change.key(name), pending(current, name));
          type.ifPresent(each -> awaited.computeIfAbsent(name, any -> new HashSet<>()).add(each));
        }
      }
    });
    readers.rereads().await(awaited);
    List<Reads> derived = new ArrayList<>(copies.values());
    derived.addAll(unapplied.values());
    if (routes != null) {
      derived.add(routes.reads());
    }
    for (Reads reads : derived) {
      Change change = since.apply(reads);
      outdated(reads, change).forEach(name -> keys.put(change.key(name), pending(current, name)));
    }
    return keys;
  }

  private static String pending(Values current, ConfigurationPropertyName name) {
    return current.spellings(name) + current.comparable(name);
  }

  private List<ConfigurationPropertyName> outdated(Reads reads, Change change) {
    return readers
        .changedFor(reads, change)
        .filter(name -> !LogLevels.PREFIX.isAncestorOf(name))
        .toList();
  }

  /**
   * A library may have copied its properties elsewhere, as the web server does, unless it is known
   * to follow them. The names outside its prefix are placeholders, which matter only through the
   * properties that refer to them.
   */
  private List<ConfigurationPropertyName> outdatedIn(
      ConfiguredBean library, Reads reads, Change change) {
    ConfigurationPropertyName prefix = Objects.requireNonNull(library.prefix());
    List<ConfigurationPropertyName> changed = outdated(reads, change);
    List<ConfigurationPropertyName> left =
        changed.stream()
            .filter(name -> !Libraries.follows(context, name, change))
            .filter(name -> routes == null || !routes.reads().include(name))
            .toList();
    boolean followsAll =
        left.size() < changed.size() && left.stream().noneMatch(prefix::isAncestorOf);
    return followsAll ? List.of() : left;
  }

  /** Returns a reader's class if its own code has looked the name up, and so can do that again. */
  private static Optional<String> lookingUp(
      String reader, ConfigurationPropertyName name, List<ConfiguredBean> beans) {
    if (reader.startsWith(KeyReaders.CLASS_PREFIX)) {
      return Optional.of(reader.substring(KeyReaders.CLASS_PREFIX.length()));
    }
    return beans.stream()
        .filter(bean -> bean.name().equals(reader) && bean.isOwn() && bean.prefix() == null)
        .filter(
            bean -> ValuePoint.of(bean).stream().flatMap(ValuePoint::names).noneMatch(name::equals))
        .map(bean -> bean.type().getName())
        .findFirst();
  }

  /** Rebinding does not inject {@code @Value} again. */
  private static Reads injected(ConfiguredBean bean, Reads reads) {
    return new Reads(
        ValuePoint.of(bean).stream().flatMap(ValuePoint::names).collect(Collectors.toSet()),
        reads.values());
  }
}
