package dev.muster.upgrade;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.config.JsonRecords;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds statements in the reasons of releases up to 0.6.0, which are only words. It separates the
 * parts that some readers may not see, and the advice that ends with its rollout. Such reasons are
 * in the plans of rollouts, the verdicts of bake times and the records of changes.
 */
final class ParseReasonTexts implements Migration {
  private static final Path BAKES = Path.of("/muster/bakes");

  private static final Pattern REJECTION =
      Pattern.compile(
          "(\\d+ (?:client\\(s\\)|process\\(es\\))) failed to apply the new content\\."
              + " ((\\S+?)(?: \\(.*?\\))?): (.*)");

  /** It begins with the application, whose service has the check. */
  private static final Pattern CHECK_OUTPUT =
      Pattern.compile("(([^\\s:]+).*? and healthy without it\\.) Its check said: (.*)");

  private static final Pattern OVERRIDE =
      Pattern.compile(
          "(.*) If that is intended, run: muster rollout resume (\\S+) --requests ignore");

  /** The numbers of a failure, as in "41 of 44 requests", are about one application, and stay. */
  private static final Pattern REQUEST_TOTAL =
      Pattern.compile("(Muster watched [^.]*\\. The verdict rests [^.]*?)(\\d+)( requests.*)");

  /** Release 0.3.0 paused a rollout where later ones let it wait. */
  private static final Pattern UNTRIED =
      Pattern.compile(
          "(No client of '.*' has tried the canary\\.)"
              + " Resume the rollout once one has, or promote it untried\\.");

  @Override
  public Stream<Command.Transact> pending(State state) {
    return Stream.of(
            rewrite(state, Rollouts.ALL, (path, node) -> inAttribute(path, node, "why")),
            rewrite(state, BAKES, ParseReasonTexts::inBake),
            rewrite(state, ChangeRecord.ALL, ParseReasonTexts::inChangeRecord))
        .flatMap(Function.identity());
  }

  /** Visits the nodes at {@code {root}/{namespace}/{name}}. */
  private static Stream<Command.Transact> rewrite(
      State state, Path root, BiFunction<Path, Node, Optional<Change>> change) {
    return state.tree().children(root).keySet().stream()
        .map(root::trustedChild)
        .flatMap(folder ->
            state.tree().children(folder).entrySet().stream()
                .flatMap(entry ->
                    change
                        .apply(folder.trustedChild(entry.getKey()), entry.getValue())
                        .map(each -> guarded(each, entry.getValue()))
                        .stream()));
  }

  private static Command.Transact guarded(Change change, Node read) {
    return new Command.Transact(List.of(Guard.asRead(change.path(), read)), List.of(change));
  }

  private static Optional<Change> inAttribute(Path path, Node node, String name) {
    return parse(namespace(path), Reason.read(node.attributes(), name))
        .map(reason -> new Change.SetAttributes(path, reason.addTo(node.attributes(), name)));
  }

  /** A write would make a failure recent, and so raise its problem again. */
  private static Optional<Change> inBake(Path path, Node node) {
    return Bake.Outcome.FAILED.name().equals(node.attributes().get("outcome"))
        ? Optional.empty()
        : inAttribute(path, node, "verdict");
  }

  private static Optional<Change> inChangeRecord(Path path, Node node) {
    ObjectNode record = JsonRecords.decode(node.data(), ObjectNode.class);
    if (!(record.get("canary") instanceof ObjectNode canary)) {
      return Optional.empty();
    }
    Reason stored =
        Reason.decode(canary.path("reason").asText(), canary.path("evidence").textValue());
    return parse(namespace(path), stored)
        .map(reason -> reason.without(ReasonKind.IGNORE_REQUESTS))
        .map(reason -> {
          canary.put("reason", reason.text()).put("evidence", reason.evidence());
          return new Change.SetData(path, JsonRecords.encode(record));
        });
  }

  private static String namespace(Path path) {
    return path.parent().name();
  }

  /** Returns nothing if the reason has statements already, or none that matter. */
  private static Optional<Reason> parse(String namespace, Reason stored) {
    if (!stored.kinds().equals(List.of(ReasonKind.TEXT))) {
      return Optional.empty();
    }
    String text = stored.text();
    return match(REJECTION, text)
        .map(found ->
            ReasonKind.REJECTED
                .of(found.group(1))
                .and(ReasonKind.CLIENT_MESSAGE.of(found.group(3), found.group(2), found.group(4))))
        .or(() -> match(CHECK_OUTPUT, text).map(ParseReasonTexts::withCheckOutput))
        .or(() -> match(OVERRIDE, text).map(found -> withOverride(namespace, found)))
        .or(() -> match(REQUEST_TOTAL, text).map(ParseReasonTexts::withRequestTotal))
        .or(() -> match(UNTRIED, text).map(ParseReasonTexts::withResumption));
  }

  private static Optional<Matcher> match(Pattern pattern, String text) {
    return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
  }

  private static Reason withCheckOutput(Matcher found) {
    return Reason.of(found.group(1))
        .and(ReasonKind.CHECK_OUTPUT.of(found.group(2), found.group(3)));
  }

  private static Reason withOverride(String namespace, Matcher found) {
    return Reason.of(found.group(1))
        .and(ReasonKind.IGNORE_REQUESTS.command(namespace, found.group(2)));
  }

  private static Reason withRequestTotal(Matcher found) {
    return Reason.of(found.group(1) + "their" + found.group(3))
        .and(ReasonKind.REQUEST_TOTAL.of(found.group(2)));
  }

  /** An approved rollout can be published untried only while it waits. */
  private static Reason withResumption(Matcher found) {
    return Reason.of(
        found.group(1)
            + " Resume the rollout. While it waits for one, you can publish it untried.");
  }
}
