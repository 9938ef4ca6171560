package dev.muster.protocol.rest.binding;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.http.Headers;
import dev.muster.service.supervision.traffic.CountsIntake;
import dev.muster.supervision.traffic.IgnoredCountsException;
import dev.muster.supervision.traffic.RequestReport;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Takes the request counts from a heartbeat or a poll. Bad counts never fail that request. */
@Singleton
public class CountsHeader {
  static final String NAME = "Muster-Requests";
  static final String SOURCES = "Muster-Sources";
  private static final String IGNORED = "Muster-Requests-Ignored";

  /** Ending a poll after this time makes the client send its counts again with the next one. */
  private static final int TRIAL_WAIT_SECONDS = 5;

  private final CountsIntake intake;

  CountsHeader(CountsIntake intake) {
    this.intake = intake;
  }

  /** Accepts the counts of the current poll. Call it before reading the poll's wait time. */
  public void acceptWithPoll() {
    accept(null);
  }

  public void acceptWithHeartbeat(InstanceKey instance) {
    accept(instance);
  }

  private void accept(@Nullable InstanceKey renewed) {
    RoutingContext context = CurrentRequest.context();
    try {
      String header = Headers.single(context, NAME);
      if (header == null) {
        return;
      }
      String client = ClientHeaders.name(context);
      if (client == null) {
        throw new IgnoredCountsException("Counts need the " + ClientHeaders.NAME + " header.");
      }
      RequestReport report = addSources(context, RequestReport.parse(header));
      if (intake.accept(CurrentRequest.call(), client, report, renewed)) {
        Headers.limitWait(context, TRIAL_WAIT_SECONDS);
      }
    } catch (MusterException e) {
      context.response().putHeader(IGNORED, e.detail());
    }
  }

  /** The request counts are accepted even if the sources are not. */
  private static RequestReport addSources(RoutingContext context, RequestReport report) {
    try {
      String header = Headers.single(context, SOURCES);
      return header == null ? report : report.withSources(header);
    } catch (MusterException e) {
      context.response().putHeader(IGNORED, e.detail());
      return report;
    }
  }
}
