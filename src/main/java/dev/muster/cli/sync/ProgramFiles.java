package dev.muster.cli.sync;

import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.ReaderOptions;
import dev.muster.client.internal.agent.Agent;
import dev.muster.concurrent.Threads;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The files that {@code muster run} keeps for one start of its program. The items, the layers and
 * the services have a {@link SyncLoop} each, so that a rejected value holds up no drain.
 */
public final class ProgramFiles {
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(60);

  /**
   * The application whose layers {@code --as} writes.
   *
   * @param environment looks up a referenced key that no item defines
   */
  public record Application(
      String name,
      ReaderOptions reader,
      List<String> envFiles,
      Function<String, Optional<String>> environment) {}

  /** One kind of files, and whether an earlier start has left all of them. */
  private record Part(SyncLoop loop, DeliveryReports reports, boolean hasFiles) {}

  private final Agent agent;
  private final ProgramFileOptions options;
  private final Predicate<String> signaller;
  private final Terminal terminal;
  private final List<Part> parts = new ArrayList<>();
  private final ExecutorService threads = Threads.cachedPool("muster-files");
  private boolean isUp;
  private boolean isSignalDue;

  /** Takes a function that sends a signal to the program, and returns whether it could. */
  public ProgramFiles(
      Agent agent, ProgramFileOptions options, Predicate<String> signaller, Terminal terminal) {
    this.agent = agent;
    this.options = options;
    this.signaller = signaller;
    this.terminal = terminal;
  }

  /** Returns once all files exist. Those of an earlier start stand in if an update fails. */
  public void prepare(Application app) throws IOException, InterruptedException {
    Path root = options.directory;
    if (root == null) {
      return;
    }
    String owner =
        "run %s %s %s".formatted(agent.client().namespace(), app.name, app.reader.profile);
    FileCheck check = options.check == null ? null : new FileCheck(options.check, CHECK_TIMEOUT);
    if (options.form != null) {
      PropertyForm form = EffectiveSource.form(options.form);
      var values = new AppValues(agent, app.name, app.reader, app.envFiles, app.environment);
      var source = new EffectiveSource(values, form, app.reader.envPrefix, form.fileName());
      add(root, owner + " " + form, List.of(form.fileName()), check, _ -> source);
    }
    if (!options.items.isEmpty()) {
      var source = new FolderSource(agent.items(options.items), "");
      add(root.resolve("items"), owner, options.items, check, _ -> source);
    }
    if (!options.services.isEmpty()) {
      var lists = new InstanceLists(agent, agent.client().clientName(), InstanceLists.Pace.DEFAULT);
      add(
          root.resolve("services"),
          owner,
          options.services.stream().map(ServiceSource::fileName).toList(),
          null,
          files -> new ServiceSource(options.services, lists, files, terminal::warn));
    }
    for (Part part : parts) {
      part.loop.prepare(part.hasFiles);
    }
  }

  private void add(
      Path path,
      String owner,
      List<String> names,
      @Nullable FileCheck check,
      Function<SyncDirectory, SyncSource> source)
      throws IOException {
    var files =
        new SyncDirectory(
            path, owner, PosixFilePermissions.fromString("rw-------"), false, terminal::note);
    var installer =
        new FileInstaller(files, check, options.appliesChanges() ? _ -> reload() : null, terminal);
    var reports = new DeliveryReports(agent, true);
    var loop = new SyncLoop(agent, source.apply(files), installer, reports, null, terminal::note);
    boolean hasFiles =
        !files.isUnused() && names.stream().map(path::resolve).allMatch(Files::isRegularFile);
    parts.add(new Part(loop, reports, hasFiles));
  }

  /** Starts to follow changes, for a program that has just been launched. */
  public synchronized void start() {
    isSignalDue = false;
    for (Part part : parts) {
      threads.execute(() -> {
        try {
          part.loop.follow(true);
        } catch (InterruptedException stopped) {
          // The program has ended.
        }
      });
    }
  }

  /** Notes that the program has started. Before that, a signal could have killed it. */
  public synchronized void markUp() {
    isUp = true;
    if (!isSignalDue || signal()) {
      parts.forEach(part -> part.reports.markUp());
    }
  }

  private synchronized @Nullable String reload() {
    isSignalDue = !isUp;
    return !isUp || signal() ? null : "The program cannot be signalled.";
  }

  private boolean signal() {
    return options.signal == null || signaller.test(options.signal);
  }

  /** Stops the updates, so that the next start has the directory to itself. */
  public void stop() throws InterruptedException {
    threads.shutdownNow();
    threads.awaitTermination(5, TimeUnit.SECONDS);
  }
}
