package dev.muster.service.config.history;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.ItemMetadata;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.diff.TextDiff;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.config.history.Diff.DiffRow;
import dev.muster.service.config.history.Diff.PropertyDiff;
import dev.muster.service.config.schema.ValidationError;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares a release with another one or with unpublished content. Release 0 is empty. */
@Singleton
public class DiffService {
  private final DirectChanges writer;
  private final BlockingQueries queries;
  private final SecretAccess secrets;

  DiffService(DirectChanges writer, BlockingQueries queries, SecretAccess secrets) {
    this.writer = writer;
    this.queries = queries;
    this.secrets = secrets;
  }

  /** The release to compare with, or null for the preceding one, and the output options. */
  public record DiffOptions(@Nullable Long from, int contextLines, boolean rows) {}

  private record Side(String label, @Nullable ReleaseSummary release, @Nullable Content content) {
    static final Side EMPTY = new Side("/dev/null", null, null);
  }

  /** Compares two releases. If {@code to} is null, it is the latest one. */
  public Uni<Versioned<Diff>> compare(
      Call call, ItemKey key, @Nullable Long to, DiffOptions options, ReadOptions read) {
    Function<State, Diff> reader =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          if (state.tree().find(Releases.path(key.namespace(), key.name())) == null
              && Configs.find(state, key.namespace(), key.name()) == null) {
            throw HistoryService.noHistory(key);
          }
          Side after = find(call, state, key, to, Long.MAX_VALUE);
          Side before =
              after.release == null && options.from == null
                  ? Side.EMPTY
                  : find(
                      call,
                      state,
                      key,
                      options.from,
                      after.release == null ? 0 : after.release.release());
          return diff(state, key, before, after, options);
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.readOnWorker(call, read, reader));
  }

  /** Compares and validates content without publishing it. */
  public Uni<Versioned<Diff>> preview(
      Call call, ItemKey key, Content content, DiffOptions options, ReadOptions read) {
    Function<State, Diff> reader =
        state -> {
          NamespaceChecks.requireExists(state, key.namespace());
          Side before = find(call, state, key, options.from, Long.MAX_VALUE);
          Side after = new Side(key.name() + " (not published)", null, content);
          return diff(state, key, before, after, options);
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.readOnWorker(call, read, reader));
  }

  /** Finds a release by number or, without one, the latest release before another. */
  private Side find(Call call, State state, ItemKey key, @Nullable Long number, long before) {
    if (number == null) {
      return Past.before(state, key.namespace(), key.name(), before)
          .findFirst()
          .map(entry -> read(call, state, key, entry))
          .orElse(Side.EMPTY);
    }
    if (number == 0) {
      return Side.EMPTY;
    }
    Past.Entry entry = Past.find(state, key.namespace(), key.name(), number);
    if (entry == null) {
      throw new MusterException(
          ErrorCode.UNKNOWN_RELEASE,
          "Release %s of '%s' does not exist or is no longer retained."
              .formatted(number, key.name()));
    }
    return read(call, state, key, entry);
  }

  private Side read(Call call, State state, ItemKey key, Past.Entry entry) {
    return new Side(
        entry.name() + " (release " + entry.number() + ")",
        ReleaseSummary.of(key.name(), entry),
        entry.release().isDeletion() ? null : secrets.read(call, state, key, entry));
  }

  private Diff diff(State state, ItemKey key, Side from, Side to, DiffOptions options) {
    ContentDiff diff = ContentDiff.between(key.name(), from.content, to.content);
    TextDiff lines = diff.lines();
    var keys = diff.keys();
    return new Diff(
        key.namespace(),
        key.name(),
        from.release,
        to.release,
        diff.same(),
        lines == null ? null : lines.unified(from.label, to.label, options.contextLines),
        lines == null ? null : lines.note(),
        lines == null || !options.rows ? null : lines.rows().stream().map(DiffRow::of).toList(),
        keys == null ? null : keys.stream().map(PropertyDiff::of).toList(),
        to.release != null || to.content == null
            ? null
            : ValidationError.allOf(
                writer.validate(
                    state, key.namespace(), key.name(), to.content, ItemMetadata.NONE)));
  }
}
