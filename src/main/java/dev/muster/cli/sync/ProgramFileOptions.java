package dev.muster.cli.sync;

import dev.muster.cli.api.CliException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code muster run} keeps files for its program. */
public final class ProgramFileOptions {
  private static final List<String> SIGNALS = List.of("HUP", "USR1", "USR2", "WINCH");

  @Option(
      names = "--files",
      paramLabel = "DIR",
      description = "The directory for --item, --service and --as. One for each copy.")
  @Nullable Path directory;

  @Option(
      names = "--item",
      paramLabel = "ITEM",
      description = "Keep this item in DIR/items/ITEM. Can be repeated.")
  List<String> items = new ArrayList<>();

  @Option(
      names = "--service",
      paramLabel = "NAME",
      description = "Keep its instances in DIR/services/NAME.json. Can be repeated.")
  List<String> services = new ArrayList<>();

  @Option(
      names = "--as",
      paramLabel = "FORM",
      description =
          "Keep the layers in a file in DIR instead of variables: properties, yaml, flat, typed or env.")
  @Nullable String form;

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description = "Must accept each new file of --item and --as, which replaces {}.")
  @Nullable String check;

  @Option(
      names = "--signal",
      paramLabel = "NAME",
      description = "Send HUP, USR1, USR2 or WINCH to the program when a file has changed.")
  @Nullable String signal;

  /** Returns whether the application's layers are in a file, and so give no variables. */
  public boolean hasLayers() {
    return form != null;
  }

  /** Returns whether anything shows that the running program can use a changed file. */
  boolean appliesChanges() {
    return check != null || signal != null;
  }

  /** Fails unless the options fit together, and with {@code --restart} if that is set. */
  public void validate(boolean restarts) {
    boolean hasConfiguration = form != null || !items.isEmpty();
    if ((directory != null) != (hasConfiguration || !services.isEmpty())) {
      throw new CliException("--files goes together with --item, --service or --as.");
    }
    if (check != null && !hasConfiguration) {
      throw new CliException("--check requires --item or --as.");
    }
    if (signal != null && (directory == null || !SIGNALS.contains(signal))) {
      throw new CliException("--signal requires --files, and must be one of " + SIGNALS + ".");
    }
    if (restarts && hasConfiguration && !appliesChanges()) {
      // After a failed start, only the variables return to the last values that ran.
      throw new CliException("With --restart, --item and --as require --check or --signal.");
    }
  }
}
