package dev.muster.service.problem;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.DisplayText;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.error.SuggestedCommand;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.cluster.ClusterService;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.problem.Causes.Cause;
import dev.muster.service.problem.ProblemKind.Scope;
import dev.muster.service.timeline.EntryKind;
import dev.muster.service.timeline.TimelineEntry;
import dev.muster.store.core.State;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the problems that one caller may see. Use it on a worker. */
public record ProblemView(Call call, State state) {
  /** The limit is for each kind, so that many problems of one kind hide no other. */
  private static final int LISTED_PER_KIND_MAX = 100;

  private static final int NAMED_ITEMS_MAX = 5;
  private static final int CAUSES_MAX = 4;
  private static final int DETAIL_CHARS_MAX = 1_000;
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
  private static final ResourceBundle MESSAGES =
      ResourceBundle.getBundle("dev.muster.service.problem.messages");

  /** Outages go by their start, whatever their kind, because one often causes the next. */
  private static final Comparator<Finding> WORST_FIRST =
      Comparator.comparing(Finding::harm)
          .thenComparing(Finding::severity)
          .thenComparing(at -> at.kind().isOutage() ? ProblemKind.NO_HEALTHY_INSTANCE : at.kind())
          .thenComparingLong(at ->
              at.kind().isOutage() && at.clues() != null
                  ? at.clues().untilMillis()
                  : Long.MAX_VALUE)
          .thenComparing(Finding::kind);

  public record ProblemList(List<ListedProblem> problems, int total, List<ProblemCheck> checks) {}

  /** A check is complete unless a permission or a silent member may hide one of its problems. */
  public record ProblemCheck(String name, boolean complete) {}

  public record ListedProblem(
      String kind,
      String check,
      String severity,
      String harm,
      String scope,
      @Nullable String namespace,
      String subject,
      @Nullable Long request,
      List<String> applications,
      String summary,
      String remedy,
      @Nullable List<ProblemCause> causes) {}

  /** An entry of a timeline that could explain a problem. */
  public record ProblemCause(
      String at, @Nullable String actor, String summary, @Nullable String undo) {}

  /** Returns the problems that the caller may see, the worst first. */
  List<Finding> select(List<Finding> all) {
    return all.stream().filter(this::isVisible).sorted(WORST_FIRST).toList();
  }

  /**
   * Describes the selected problems.
   *
   * @param causes has no entry for a problem whose causes have not been searched
   */
  ProblemList list(List<Finding> visible, boolean coversMembers, Map<Finding, List<Cause>> causes) {
    Map<String, Boolean> checks = new LinkedHashMap<>();
    for (ProblemKind kind : ProblemKind.values()) {
      boolean isComplete =
          seesAll(kind.scope, "*") && (coversMembers || kind.scope != Scope.MEMBER);
      checks.merge(kind.check, isComplete, Boolean::logicalAnd);
    }
    List<ListedProblem> listed = new ArrayList<>();
    Map<ProblemKind, Integer> counts = new LinkedHashMap<>();
    for (Finding each : visible) {
      if (counts.merge(each.kind(), 1, Integer::sum) <= LISTED_PER_KIND_MAX) {
        listed.add(describe(each, causes.get(each)));
      }
    }
    var results =
        checks.entrySet().stream().map(at -> new ProblemCheck(at.getKey(), at.getValue()));
    return new ProblemList(listed, visible.size(), results.toList());
  }

  /** A problem needs the same permission as the endpoint that shows its subject. */
  private boolean seesAll(Scope scope, String namespace) {
    return switch (scope) {
      case CLUSTER, MEMBER -> reads(ClusterService.CLUSTER);
      case TOKEN -> call.isAllowed(Verb.ADMIN, Address.of("access"));
      case ZONE -> reads(Address.of("zones"));
      case HOST -> reads(Address.of("hosts"));
      case NAMESPACE -> reads(Addresses.namespace(namespace));
      case APPLICATION, ITEM, REQUEST, SOURCE -> reads(Addresses.configs(namespace));
      case SERVICE, BRIDGE -> reads(Addresses.services(namespace));
      case WEBHOOK -> call.isAllowed(Verb.ADMIN, Addresses.namespace(namespace));
    };
  }

  private boolean isVisible(Finding at) {
    return seesAll(at.kind().scope, at.namespace())
        || switch (at.kind().scope) {
          case CLUSTER -> at.kind() == ProblemKind.QUORUM_LOST;
          case APPLICATION -> applications(at).findAny().isPresent();
          case TOKEN -> seesCredentials(at);
          case ITEM -> items(at).findAny().isPresent();
          case REQUEST -> items(at).count() == at.items().size();
          case SERVICE -> reads(Addresses.service(at.namespace(), at.subject()));
          default -> false;
        };
  }

  private boolean seesCredentials(Finding at) {
    return applications(at).anyMatch(name -> visibleIn(at).includesCredentials(name));
  }

  private boolean reads(Address address) {
    return call.isAllowed(Verb.READ, address);
  }

  private Stream<String> items(Finding at) {
    return readable(at.namespace(), at.items());
  }

  private Stream<String> readable(String namespace, Collection<String> items) {
    return items.stream().filter(item -> reads(Addresses.item(namespace, item)));
  }

  private Stream<String> applications(Finding at) {
    return at.applications().stream()
        .filter(name -> !name.equals(LayerName.DEFAULTS) && visibleIn(at).includes(name));
  }

  private VisibleApplications visibleIn(Finding at) {
    return new VisibleApplications(call, state, at.namespace());
  }

  private ListedProblem describe(Finding at, @Nullable List<Cause> causes) {
    String kind = ProblemKind.text(at.kind());
    String subject =
        at.kind().scope == Scope.ITEM ? items(at).findFirst().orElse("") : at.subject();
    String detail = DisplayText.oneLine(at.detail(), DETAIL_CHARS_MAX);
    if (at.kind().scope == Scope.ITEM) {
      detail = visibleIn(at).redact(detail);
    } else if (at.kind().namesCredential()
        && !seesAll(at.kind().scope, at.namespace())
        && !seesCredentials(at)) {
      detail = "(details need read permission on its files)";
    }
    var fields =
        Map.of(
            "namespace",
            at.namespace(),
            "subject",
            subject,
            "operand",
            SuggestedCommand.operand(subject),
            "detail",
            detail,
            "items",
            nameItems(at.namespace(), at.items()));
    List<ProblemCause> shown =
        Stream.ofNullable(causes)
            .flatMap(List::stream)
            .filter(cause -> isVisible(at.namespace(), cause.entry()))
            .limit(CAUSES_MAX)
            .map(cause -> describe(at.namespace(), cause))
            .toList();
    return new ListedProblem(
        kind,
        at.kind().check,
        ProblemKind.text(at.severity()),
        ProblemKind.text(at.harm()),
        ProblemKind.text(at.kind().scope),
        at.namespace().isEmpty() ? null : at.namespace(),
        subject,
        at.request() != 0 && items(at).count() == at.items().size() ? at.request() : null,
        applications(at).toList(),
        message(kind, fields),
        message(isUnproven(at, causes) ? "unproven.remedy" : kind + ".remedy", fields),
        shown.isEmpty() ? null : shown);
  }

  /**
   * Returns whether a problem suspects a change, and must not advise its rollback. An entry that
   * the caller may not see counts too, and so does a search that has not been made.
   */
  private static boolean isUnproven(Finding at, @Nullable List<Cause> causes) {
    Clues clues = at.clues();
    return clues != null
        && clues.suspect() != 0
        && !clues.isProof()
        && (causes == null || !Causes.isConclusive(causes));
  }

  private boolean isVisible(String namespace, TimelineEntry entry) {
    if (entry.change() != null) {
      return readable(namespace, entry.change().record().items()).findAny().isPresent();
    }
    // The rest are the starts of the processes of the problem's own application.
    return entry.service() == null || reads(Addresses.service(namespace, entry.service()));
  }

  private ProblemCause describe(String namespace, Cause cause) {
    TimelineEntry entry = cause.entry();
    String summary = entry.summary();
    if (entry.change() != null) {
      summary = "A change to " + nameItems(namespace, entry.change().record().items());
    } else if (entry.service() != null) {
      boolean isEdit = entry.kind() == EntryKind.WEIGHTS || entry.kind() == EntryKind.SETTINGS;
      summary =
          entry.service()
              + (cause.role() == Causes.Role.OUTAGE ? " is down. " : ": ")
              + summary
              + (isEdit && entry.after() != null ? " (" + entry.after() + ")" : "");
    }
    return new ProblemCause(
        Instant.ofEpochMilli(cause.millis()).truncatedTo(ChronoUnit.SECONDS).toString(),
        entry.actor().isEmpty() ? null : entry.actor(),
        DisplayText.oneLine(summary, DETAIL_CHARS_MAX),
        entry.undoCommand(namespace));
  }

  private String nameItems(String namespace, Collection<String> items) {
    List<String> named = readable(namespace, items).limit(NAMED_ITEMS_MAX).toList();
    String first = named.isEmpty() ? "a file that you may not read" : String.join(", ", named);
    return items.size() > Math.max(1, named.size()) ? first + " and other files" : first;
  }

  private static String message(String key, Map<String, String> fields) {
    return PLACEHOLDER
        .matcher(MESSAGES.getString(key))
        .replaceAll(name -> Matcher.quoteReplacement(fields.getOrDefault(name.group(1), "")))
        .strip();
  }
}
