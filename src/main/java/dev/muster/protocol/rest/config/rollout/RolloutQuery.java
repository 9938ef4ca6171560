package dev.muster.protocol.rest.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.Pace;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.core.LimitExceededException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Subscriptions;
import dev.muster.protocol.rest.config.Labels;
import dev.muster.selector.AddressRange;
import dev.muster.selector.Selector;
import dev.muster.selector.SelectorException;
import dev.muster.service.ServiceException;
import dev.muster.subscriber.ClientIdentity;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Who is given a new content first, and how that goes on, in queries; and who asks, in headers. */
public final class RolloutQuery {
  /** What a client says of itself: {@code zone=eu,version=2.1}. */
  static final String LABELS_HEADER = "Muster-Labels";

  static final String PERCENT = "percent";
  static final String WHERE = "where";
  static final String CLIENTS = "clients";
  static final String COUNT = "count";
  static final String ADDRESSES = "addresses";
  static final String STEPS = "steps";
  static final String FAILURES = "failures";
  static final String STATE = "state";

  /** What says who is given it, now or later. */
  private static final Set<String> AIMS = Set.of(PERCENT, WHERE, CLIENTS, COUNT, ADDRESSES, STEPS);

  static final Set<String> PARAMETERS = Query.names(AIMS, Set.of(FAILURES, STATE));

  /** As many names fit into a rollout. */
  private static final int COUNT_MAX = 100;

  private RolloutQuery() {}

  /**
   * What a query says of it; what it does not name is as it was.
   *
   * @param count how many clients are to be named, those named before among them; 0 for no wish
   * @param message why, for people
   */
  record Wish(
      @Nullable Integer percent,
      @Nullable Selector where,
      @Nullable SortedSet<String> clients,
      int count,
      @Nullable List<AddressRange> addresses,
      @Nullable RolloutSteps steps,
      @Nullable Integer failuresMax,
      @Nullable Pace pace,
      String message) {

    /** Whoever says whom to pick, and not how many of them, means all. */
    RolloutPlan first(List<String> present) {
      Integer share = steps == null ? null : steps.after(0);
      int percent = share != null ? share : where == null ? 0 : 100;
      Audience nobody =
          new Audience(percent, Selector.all(), Collections.emptySortedSet(), List.of());
      return applyTo(RolloutPlan.of(nobody, RolloutSteps.NONE, 0), present);
    }

    /**
     * The plan as it is wished.
     *
     * @param present clients that could be named, in no order
     */
    RolloutPlan applyTo(RolloutPlan before, List<String> present) {
      Audience audience = before.audience();
      RolloutSteps newSteps = steps == null ? before.steps() : steps;
      Audience newAudience =
          new Audience(
              percent == null ? audience.percent() : percent,
              where == null ? audience.where() : where,
              named(clients == null ? audience.clients() : clients, present),
              addresses == null ? audience.addresses() : addresses);
      RolloutPlan plan =
          new RolloutPlan(
              newAudience,
              newSteps,
              failuresMax == null ? before.failuresMax() : failuresMax,
              before.pace(),
              before.why(),
              before.approvals());
      return pace == null ? plan : plan.at(pace, pace == Pace.RUNNING ? "" : message);
    }

    private SortedSet<String> named(SortedSet<String> before, List<String> present) {
      SortedSet<String> named = new TreeSet<>(before);
      for (String each : present) {
        if (named.size() < count) {
          named.add(each);
        }
      }
      if (named.size() < count) {
        throw ServiceException.invalidParameter(
            COUNT,
            "is %d, but only %d named client(s) are watching the item"
                .formatted(count, named.size()));
      }
      return named;
    }
  }

  /**
   * Reads what is wished.
   *
   * @param begins whether it has to say who is given the content; else anything will do
   */
  static Wish of(Query query, boolean begins) {
    if ((begins ? AIMS : PARAMETERS).stream().allMatch(each -> query.text(each) == null)) {
      throw ServiceException.invalidParameter(
          PERCENT,
          "or one of 'where', 'clients', 'count', 'addresses' and 'steps' is required to select"
              + " the target clients");
    }
    if (query.text(COUNT) != null && query.text(WHERE) != null) {
      throw ServiceException.invalidParameter(COUNT, "cannot be combined with 'where'");
    }
    String where = query.text(WHERE);
    String clients = query.text(CLIENTS);
    String addresses = query.text(ADDRESSES);
    String steps = query.text(STEPS);
    String pace = query.text(STATE);
    return new Wish(
        number(query, PERCENT, 100),
        where == null ? null : selector(where),
        clients == null ? null : clients(clients),
        (int) query.number(COUNT, 0, 1, COUNT_MAX),
        addresses == null ? null : addresses(addresses),
        steps == null ? null : steps(steps),
        number(query, FAILURES, ConfigLimits.ROLLOUT_FAILURES_MAX),
        pace == null ? null : pace(pace),
        query.text(ConfigProblems.MESSAGE, ""));
  }

  private static @Nullable Integer number(Query query, String name, int max) {
    return query.text(name) == null ? null : (Integer) (int) query.number(name, 0, 0, max);
  }

  private static RolloutSteps steps(String text) {
    try {
      return RolloutSteps.parse(text);
    } catch (LimitExceededException outOfBounds) {
      throw outOfBounds;
    } catch (IllegalArgumentException malformed) {
      throw ServiceException.invalidParameter(STEPS, "is invalid: " + malformed.getMessage());
    }
  }

  static Pace pace(String text) {
    for (Pace pace : Pace.values()) {
      if (pace.text().equals(text)) {
        return pace;
      }
    }
    throw ServiceException.invalidParameter(STATE, "must be running, paused or halted");
  }

  private static Selector selector(String text) {
    try {
      return Selector.parse(text);
    } catch (SelectorException malformed) {
      throw ServiceException.invalidParameter(
          WHERE, "is not a valid selector: " + malformed.getMessage());
    }
  }

  private static SortedSet<String> clients(String text) {
    SortedSet<String> clients = new TreeSet<>();
    for (String client : split(text)) {
      if (!ClientIdentity.isName(client)) {
        throw ServiceException.invalidParameter(
            CLIENTS,
            "must be a comma-separated list of client names; '" + client + "' is not a valid name");
      }
      clients.add(client);
    }
    return clients;
  }

  private static List<AddressRange> addresses(String text) {
    List<AddressRange> addresses = new ArrayList<>();
    for (String range : split(text)) {
      try {
        addresses.add(AddressRange.parse(range));
      } catch (IllegalArgumentException malformed) {
        throw ServiceException.invalidParameter(
            ADDRESSES,
            "must be a comma-separated list of address ranges: " + malformed.getMessage());
      }
    }
    return addresses;
  }

  private static List<String> split(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  /** Who sends a request, as far as it says. */
  public static Recipient asker(RoutingContext context) {
    String client = Subscriptions.client(context);
    String labels = Headers.single(context, LABELS_HEADER);
    return new Recipient(
        client,
        Subscriptions.identity(context, client).address(),
        labels == null ? Map.of() : Labels.ofHeader(LABELS_HEADER, labels));
  }
}
