package dev.muster.service.config.rollout;

import dev.muster.access.permission.Address;
import dev.muster.certificate.Certificates;
import dev.muster.config.change.MetricServerWriter;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.MetricServer;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.WriteResults;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Stores a namespace's connection to Prometheus. */
@Singleton
public class PrometheusService {
  private static final int TIMEOUT_SECONDS_MAX = 60;

  private final MetricServerWriter writer;
  private final BlockingQueries queries;

  PrometheusService(MetricServerWriter writer, BlockingQueries queries) {
    this.writer = writer;
    this.queries = queries;
  }

  @Schema(requiredProperties = "url")
  public record PrometheusBody(
      @Nullable String url,
      @Nullable String credential,
      @Nullable String tenant,
      @Nullable String caCertificate,
      @Nullable Integer timeoutSeconds) {}

  public record PrometheusConnection(
      String url, boolean hasCredential, String tenant, String caCertificate, int timeoutSeconds) {}

  public Uni<Versioned<PrometheusConnection>> get(
      Call call, String namespace, ReadOptions options) {
    return call.perform(Action.READ, address(namespace))
        .run(() ->
            queries.read(
                call,
                options,
                state -> {
                  MetricServer server = MetricServer.find(state, namespace);
                  if (server == null) {
                    throw MetricServerWriter.notSet(namespace).toException();
                  }
                  return new PrometheusConnection(
                      server.url(),
                      !server.credential().isEmpty(),
                      server.tenant(),
                      server.caCertificate(),
                      server.timeoutSeconds());
                }));
  }

  /** Replaces all settings. The credential is not kept, so that it cannot be sent to a new URL. */
  public Uni<Versioned<PrometheusConnection>> put(
      Call call, String namespace, PrometheusBody body) {
    String credential = header("credential", body.credential);
    String pem = Objects.requireNonNullElse(body.caCertificate, "");
    var shown =
        new PrometheusConnection(
            PlannedRollout.parse(
                "url", () -> MetricCheck.checkUrl(Objects.requireNonNullElse(body.url, ""))),
            !credential.isEmpty(),
            header("tenant", body.tenant),
            PlannedRollout.parse(
                "caCertificate", () -> pem.isEmpty() ? pem : Certificates.check(pem)),
            Objects.requireNonNullElse(body.timeoutSeconds, MetricServer.TIMEOUT_SECONDS_DEFAULT));
    if (shown.timeoutSeconds < 1 || shown.timeoutSeconds > TIMEOUT_SECONDS_MAX) {
      throw MusterException.invalidField(
          "timeoutSeconds", "must be between 1 and " + TIMEOUT_SECONDS_MAX);
    }
    return call.perform(Action.PROMETHEUS_PUT, address(namespace))
        .submit(
            () ->
                writer.put(
                    namespace,
                    credential,
                    encrypted ->
                        new MetricServer(
                            shown.url, encrypted, shown.tenant, pem, shown.timeoutSeconds)),
            result -> Versioned.at(WriteResults.written(result).revision(), shown));
  }

  public Uni<Versioned<Deleted>> delete(Call call, String namespace) {

    return call.perform(Action.PROMETHEUS_DELETE, address(namespace))
        .submit(() -> writer.delete(namespace), result -> WriteResults.deleted(result, namespace));
  }

  private static String header(String field, @Nullable String value) {
    if (value != null && !value.matches("[ -~]{0,8192}")) {
      throw MusterException.invalidField(
          field, "must be one line of at most 8192 ASCII characters");
    }
    return Objects.requireNonNullElse(value, "");
  }

  private static Address address(String namespace) {
    return Addresses.namespace(NamespaceChecks.requireName(namespace));
  }
}
