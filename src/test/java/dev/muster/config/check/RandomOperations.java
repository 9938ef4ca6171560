package dev.muster.config.check;

import static dev.muster.config.check.CheckFixture.NONE;
import static dev.muster.config.check.CheckFixture.content;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.backup.Backup;
import dev.muster.backup.ItemsRestore;
import dev.muster.config.ProcessNodes;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.FolderItems;
import dev.muster.config.change.IncludeRewrites;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Rename;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.check.PollingProcess.Fault;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.Refusal;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.BundleChanges.Mode;
import dev.muster.config.transfer.TransferHarms;
import dev.muster.error.MusterException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One seeded history of an operator's work on a namespace that processes poll. The server may be
 * killed before any transaction, and the operator then repeats the command.
 */
final class RandomOperations implements AutoCloseable {
  /** A safeguard that a control turns off. */
  enum Safeguard {
    RECORDS_OF_PROCESSES,
    FILLING,
    REFUSAL_OF_DROPS
  }

  private static final List<ClientSpec> CLIENTS =
      List.of(
          ClientSpec.of("n", "cart", List.of("prod")),
          ClientSpec.of("n", "pay", List.of()).throughConfigServer());
  private static final String INCLUDE = "muster.include";

  /** Names cannot be staged, so this many files with very long ones need two transactions. */
  private static final int BULK_FILES = 170;

  private static final String BULK_SUFFIX = "n".repeat(3_800) + ".txt";

  /** What has happened, so that a test can tell that it has covered each case. */
  final List<String> events = new ArrayList<>();

  /** The faults that no allowed harm explains, each with its first change. */
  final Map<Fault, String> faults = new TreeMap<>();

  private final CheckFixture fixture = new CheckFixture();
  private final Random random;
  private final long seed;
  private final Set<Safeguard> disabled;
  private final List<PollingProcess> processes;
  private final List<Bundle> backups = new ArrayList<>();
  private int version;
  private int transactionsUntilKill = Integer.MAX_VALUE;

  /** The store of the server that is killed. Every process polls after each of its commands. */
  private final ReplicatedStore server =
      new ForwardingStore(fixture.store) {
        @Override
        public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
          return transactionsUntilKill-- <= 0
              ? CompletableFuture.failedFuture(new Killed())
              : super.propose(command, whenFull).whenComplete((applied, failure) -> poll());
        }
      };

  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  RandomOperations(long seed, Set<Safeguard> disabled) {
    this.seed = seed;
    this.random = new Random(seed);
    this.disabled = disabled;
    var configs = new EffectiveConfigs(fixture.secrets);
    boolean waitsForFilling = !disabled.contains(Safeguard.FILLING);
    this.processes =
        CLIENTS.stream().map(each -> new PollingProcess(each, configs, waitsForFilling)).toList();
  }

  /** Does every kind of work once in each round, in a random order. Stops at the first fault. */
  void run(int rounds) {
    for (int round = 0; round < rounds && faults.isEmpty(); round++) {
      reset();
      List<Runnable> operations = new ArrayList<>(operations());
      Collections.shuffle(operations, random);
      operations.stream().takeWhile(next -> faults.isEmpty()).forEach(Runnable::run);
    }
  }

  private List<Runnable> operations() {
    return List.of(
        this::importMany,
        this::prune,
        this::renameAny,
        this::deleteFolder,
        this::restoreAny,
        () -> refill("restore a deleted namespace", this::restore),
        () -> refill("fill a namespace again", this::createAndImport),
        this::removeKeys,
        () -> moveValues(true),
        () -> moveValues(false),
        this::changeExtension,
        this::deleteUnusedProfile,
        this::retireApplication,
        this::undoNewFile);
  }

  // Work that can do harm.

  private void importMany() {
    Map<String, String> files = withNewValues();
    if (named("application-prod") == null && random.nextBoolean()) {
      files.put("application-prod.yaml", "prod: " + version + "\n");
    }
    if (disabled.contains(Safeguard.RECORDS_OF_PROCESSES)) {
      commit(List.of(new Change.Drop(NamespaceNodes.processes("n"))));
    }
    Bundle bundle = bundle(withBulk(files));
    risky("import", by -> transfer(bundle, Mode.MERGE, by));
  }

  private void prune() {
    Map<String, String> files = withNewValues();
    if (random.nextInt(3) == 0) { // The files have moved, and the README has stayed.
      files =
          files.keySet().stream()
              .collect(
                  Collectors.toMap(
                      name -> name.equals("README.md") ? name : "settings/" + name, files::get));
    } else {
      files.remove(pick(files.keySet()));
    }
    Bundle bundle = bundle(random.nextBoolean() ? withBulk(files) : files);
    risky("prune", by -> transfer(bundle, Mode.MIRROR, by));
  }

  private void renameAny() {
    String file = pick(files().keySet());
    String from = random.nextBoolean() ? file : file.replaceFirst("/.*", "");
    String to = "moved" + ++version + "-" + from;
    risky("rename", by -> rename(from, to, by));
  }

  private void deleteFolder() {
    files().keySet().stream()
        .filter(name -> name.contains("/"))
        .map(name -> name.substring(0, name.indexOf('/')))
        .findFirst()
        .ifPresent(folder ->
            risky(
                "delete a folder",
                by -> submit(new ChangeSet("n", FolderItems.deletions(state(), "n", folder), by))));
  }

  private void restoreAny() {
    Bundle backup = pick(backups);
    risky("restore", by -> restore(backup, by));
  }

  /** Deletes the namespace, and brings its items back. No process may notice either step. */
  private void refill(String name, BiConsumer<Bundle, Publication> refill) {
    Bundle saved = random.nextInt(3) == 0 ? backUp() : bundle(withBulk(files()));
    direct(new Namespaces(server).delete("n", true, NONE));
    ordinary(name, by -> refill.accept(saved, by));
  }

  // Ordinary work, which is never refused.

  /** Removes a key or an override, or one by one all keys of a file. */
  private void removeKeys() {
    String file = pick(files().keySet());
    var items = fixture.items.withStore(server);
    for (String key : keys(file).keySet()) {
      if (!key.equals(INCLUDE) && random.nextInt(4) > 0) {
        ordinary(
            "remove a key",
            by -> direct(items.removeProperty("n", file, key, DocumentChoice.ANY, by, NONE)));
      }
    }
  }

  /** Moves the values of cart's profile to cart's own file. */
  private void moveValues(boolean isOneStep) {
    String from = named("cart-prod");
    String to = named("cart");
    if (from == null || to == null) {
      return;
    }
    Map<String, String> merged = keys(to);
    merged.putAll(keys(from));
    if (merged.isEmpty()) {
      return;
    }
    if (isOneStep) {
      Map<String, String> files = allFiles();
      files.remove(from);
      files.put(to, text(merged));
      ordinary("move values in one step", by -> transfer(bundle(files), Mode.MIRROR, by));
    } else {
      put("copy values", to, text(merged));
      delete("move values in two steps", from);
    }
  }

  private void changeExtension() {
    String from = named(pick(List.of("application", "cart", "cart-prod", "pay", "shared/db")));
    if (from != null) {
      String to = from.replaceFirst("\\..*", from.endsWith(".yml") ? ".yaml" : ".yml");
      ordinary("change an extension", by -> rename(from, to, by));
    }
  }

  private void deleteUnusedProfile() {
    put("add a profile", "cart-test.yaml", "db: test");
    delete("delete an unused profile", "cart-test.yaml");
  }

  private void retireApplication() {
    put("add an application", "till.yaml", "db: till");
    fixture.run(ClientSpec.of("n", "till", List.of()));
    var records = NamespaceNodes.processes("n");
    List<Change> exits =
        state().tree().children(records).keySet().stream()
            .filter(name -> name.startsWith("till"))
            .<Change>map(name ->
                new Change.SetAttributes(
                    records.child(name), Change.attributes(Map.of(ProcessNodes.ENDED, "true"))))
            .toList();
    assertEquals(1, exits.size());
    commit(exits);
    delete("retire an application", "till.yaml");
  }

  private void undoNewFile() {
    if (named("application-prod") == null) {
      put("add a file", "application-prod.yaml", "new: " + ++version);
      long revision = Configs.revision(state(), Configs.path("n", "application-prod.yaml"));
      Consumer<Publication> undo =
          by -> submit(new ChangeSet("n", new Rollback(state(), "n").undo(revision), by));
      assertNull(runKilled(undo, Set.of()), where("undo"));
      endChange("undo a new file", true);
    }
  }

  // The verdicts.

  /** Gives the namespace its usual files, whatever that does to the processes. */
  private void reset() {
    int at = ++version;
    Map<String, String> files = new TreeMap<>();
    for (String name : List.of("application", "cart", "cart-prod", "pay", "shared/db")) {
      String include = name.equals("cart") ? INCLUDE + ": shared/db.yaml\n" : "";
      String own = "own-" + name.replace('/', '-');
      files.put(name + ".yaml", "%sdb: %s-%d\n%s: %d\n".formatted(include, name, at, own, at));
    }
    files.put("README.md", "Hello");
    assertNull(
        runKilled(by -> transfer(bundle(files), Mode.MIRROR, by), EnumSet.allOf(Harm.class)));
    endChange("reset", true);
    backups.add(backUp());
  }

  private void ordinary(String name, Consumer<Publication> command) {
    assertNull(runKilled(command, Set.of()), where(name));
    endChange(name, false);
  }

  /** Runs a command that may be refused. If a refused drop is then allowed, it must be one. */
  private void risky(String name, Consumer<Publication> command) {
    boolean allowsDrop = disabled.contains(Safeguard.REFUSAL_OF_DROPS);
    long revision = state().revision();
    String where = where(name);
    MusterException refusal = runKilled(command, allowsDrop ? Set.of(Harm.DROP) : Set.of());
    if (refusal == null) {
      endChange(name, false);
      return;
    }
    List<String> harms = Refusal.harmsOf(refusal).stream().map(RefusedHarm::harm).toList();
    assertFalse(harms.isEmpty(), where + ": " + refusal.detail());
    assertEquals(revision, state().revision(), where);
    events.add(name + " is refused");
    if (harms.equals(List.of(Harm.DROP.text())) && random.nextBoolean()) {
      assertNull(runKilled(command, Set.of(Harm.DROP)), where);
      assertTrue(endChange("drop", true), where + " was refused in vain: " + refusal.detail());
      reset();
    }
  }

  /** Runs a command, and again after each kill. Returns its refusal, or null. */
  private @Nullable MusterException runKilled(Consumer<Publication> command, Set<Harm> allowed) {
    while (true) {
      transactionsUntilKill = random.nextInt(5);
      long revision = state().revision();
      try {
        command.accept(Publication.ANONYMOUS.allowing(allowed));
        return null;
      } catch (MusterException refusal) {
        return refusal;
      } catch (CompletionException failure) {
        if (!(failure.getCause() instanceof Killed)) {
          throw failure;
        }
        events.add(revision == state().revision() ? "kill" : "kill between transactions");
      } finally {
        transactionsUntilKill = Integer.MAX_VALUE;
      }
    }
  }

  /** Notes the faults of a change. Returns whether a process has lost a file's values. */
  private boolean endChange(String name, boolean mayDrop) {
    poll();
    boolean hasDropped = false;
    for (PollingProcess process : processes) {
      assertFalse(process.isStuck(), () -> where(name) + " does not serve " + process.request);
      for (Fault fault : process.endChange(state())) {
        hasDropped |= fault == Fault.DROPPED;
        if (fault != Fault.DROPPED || !mayDrop) {
          faults.putIfAbsent(fault, where(name));
        }
      }
      fixture.run(process.request); // Its record may have been deleted with the namespace.
    }
    events.add(name);
    return hasDropped;
  }

  private void poll() {
    processes.forEach(process -> process.poll(state()));
  }

  private String where(String name) {
    return "Seed %d, event %d, '%s' with %s".formatted(seed, events.size(), name, files());
  }

  // The commands, as their services build them.

  private void restore(Bundle backup, Publication by) {
    if (!NamespaceNodes.exists(state(), "n")) {
      direct(new Namespaces(server).createUnfilled("n", true));
    }
    transfer(backup, Mode.MIRROR, by);
  }

  private void createAndImport(Bundle files, Publication by) {
    if (!NamespaceNodes.exists(state(), "n")) {
      direct(new Namespaces(server).ensure("n"));
    }
    transfer(files, Mode.MERGE, by);
  }

  private void transfer(Bundle bundle, Mode mode, Publication by) {
    submit(
        new ChangeSet("n", BundleChanges.of(state(), "n", "", bundle, mode), by)
            .withOrigin(Origin.of(Origin.Kind.IMPORT))
            .withRule(TransferHarms.of(bundle)));
  }

  private void rename(String from, String to, Publication by) {
    var renaming = new Renaming(from, to);
    List<ItemChange> changes = new ArrayList<>(Rename.changes(state(), "n", renaming));
    changes.addAll(IncludeRewrites.ofOtherItems(state(), "n", renaming, fixture.secrets));
    submit(new ChangeSet("n", changes, by).withOrigin(Origin.DIRECT.withRenaming(renaming)));
  }

  private void submit(ChangeSet changes) {
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
    var pipeline = new ChangePipeline(fixture.requests).withStore(server);
    Rejected.throwIfPresent(pipeline.prepare(state(), changes, route).run().join().rejection());
  }

  private void put(String name, String file, String text) {
    ordinary(name, by -> transfer(bundle(Map.of(file, text)), Mode.MERGE, by));
  }

  private void delete(String name, String file) {
    ordinary(name, by -> direct(fixture.items.withStore(server).delete("n", file, by, NONE)));
  }

  private void commit(List<Change> changes) {
    RejectedException.requireDone(
        fixture.store.submit(new Command.Transact(List.of(), changes)).join());
  }

  private static void direct(CompletableFuture<WriteResult> write) {
    if (write.join() instanceof Rejected rejected) {
      throw rejected.toException();
    }
  }

  // The files.

  private State state() {
    return fixture.store.local();
  }

  private Bundle backUp() {
    return new ItemsRestore(fixture.secrets)
        .bundle(state(), Backup.of(state(), Instant.EPOCH), new Backup.Part("n", ""), List.of());
  }

  private static Bundle bundle(Map<String, String> files) {
    var bundle = new Bundle.Builder();
    files.forEach((name, text) -> {
      var content = content(name, text);
      bundle.add(name, name, content.type(), content.data().array());
    });
    return bundle.build("");
  }

  private Map<String, String> allFiles() {
    Map<String, String> files = new TreeMap<>();
    ConfigPages.page(state(), "n", "", "", Integer.MAX_VALUE)
        .items()
        .forEach(item -> files.put(item.name(), item.node().data().utf8()));
    return files;
  }

  private Map<String, String> files() {
    Map<String, String> files = allFiles();
    files.keySet().removeIf(name -> name.endsWith(BULK_SUFFIX));
    return files;
  }

  private Map<String, String> withNewValues() {
    String next = ++version + "\n";
    Map<String, String> files = files();
    files.replaceAll((name, text) -> text.replaceAll("\\d+\n", next));
    return files;
  }

  /** Adds files that nobody reads, and whose names lie between those of the others. */
  private Map<String, String> withBulk(Map<String, String> files) {
    Map<String, String> all = new TreeMap<>(files);
    String text = Integer.toString(++version);
    for (int i = 0; i < BULK_FILES; i++) {
      all.put("bdq".charAt(i % 3) + Integer.toString(i) + BULK_SUFFIX, text);
    }
    return all;
  }

  private @Nullable String named(String stem) {
    return files().keySet().stream()
        .filter(name -> name.startsWith(stem + "."))
        .findFirst()
        .orElse(null);
  }

  private Map<String, String> keys(String file) {
    Map<String, String> keys = new TreeMap<>();
    files()
        .getOrDefault(file, "")
        .lines()
        .map(line -> line.split(": ", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> keys.put(parts[0], parts[1]));
    return keys;
  }

  private static String text(Map<String, String> keys) {
    return keys.entrySet().stream()
        .map(entry -> entry.getKey() + ": " + entry.getValue() + "\n")
        .collect(Collectors.joining());
  }

  private <T> T pick(Collection<T> options) {
    return List.copyOf(options).get(random.nextInt(options.size()));
  }

  @Override
  public void close() {
    fixture.close();
  }
}
