package dev.muster.protocol.rest.binding;

import dev.muster.config.delivery.UnusedKeys;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.Call;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.delivery.ReportService;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.smallrye.mutiny.Uni;
import io.vertx.core.impl.ContextInternal;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Takes a report of success from a heartbeat, which saves the client a request. The response says
 * whether the report is stored. If not, the client sends it on its own and so learns the reason.
 */
@Singleton
public class AppliedHeader {
  static final String NAME = "Muster-Applied";
  private static final String RECORDED = "Muster-Applied-Recorded";

  /** Bounds the delay of the heartbeat's response. The lease is already renewed. */
  private static final long WAIT_MILLIS_MAX = 500;

  private final ReportService reports;

  AppliedHeader(ReportService reports) {
    this.reports = reports;
  }

  /** Records the current request's report after its heartbeat. A report never fails that. */
  public Uni<HttpResult> acceptAfter(Uni<HttpResult> heartbeat) {
    RoutingContext context = CurrentRequest.context();
    String header = context.request().getHeader(NAME);
    if (header == null) {
      return heartbeat;
    }
    EventLoop loop = ContextInternal.current().nettyEventLoop();
    Uni<?> recorded = Uni.createFrom().deferred(() -> record(context, header));
    return heartbeat.flatMap(renewed ->
        Uni.createFrom()
            .emitter(response -> {
              Future<?> timer =
                  loop.schedule(
                      () -> response.complete(renewed), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
              response.onTermination(() -> timer.cancel(false));
              recorded
                  .subscribe()
                  .with(
                      stored -> response.complete(renewed.withHeader(RECORDED, "true")),
                      refused -> response.complete(renewed));
            }));
  }

  private Uni<?> record(RoutingContext context, String header) {
    String client = ClientHeaders.name(context);
    String[] fields = header.split(" ", -1);
    long revision = fields.length == 3 ? Numbers.parseNonNegative(fields[2]) : 0;
    if (client == null || revision < 1) {
      throw new MusterException(
          ErrorCode.INVALID_HEADER,
          "A report needs a client, a namespace, an item and a revision.");
    }
    var key =
        new ItemKey(fields[0], String.join("/", RequestPath.parse("/" + fields[1]).segments()));
    Call call = HttpCalls.call(context).copy().fromClient(client, Map.of());
    return reports.report(
        call, client, new ReportService.Report(key, revision, false, null, false, UnusedKeys.NONE));
  }
}
