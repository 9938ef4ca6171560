package dev.muster.discovery.health.probe;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code grpc.health.v1.Health/Check} once. Its two messages have one field each, so they are
 * encoded without generated classes. See
 * https://github.com/grpc/grpc/blob/master/doc/health-checking.md.
 */
final class GrpcProbe {
  private static final ServiceName HEALTH = ServiceName.create("grpc.health.v1.Health");
  private static final int FIELD_NUMBER = 1;
  private static final int SERVING = 1;
  private static final String[] STATUSES = {"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"};

  private static final int MESSAGE_BYTES_MAX = 1 << 10;

  private final RunningProbe probe;
  private final CheckSpec.Grpc spec;

  /** Confined to one event loop. */
  private byte @Nullable [] responseMessage;

  GrpcProbe(RunningProbe probe, CheckSpec.Grpc spec) {
    this.probe = probe;
    this.spec = spec;
  }

  void run(InetAddress allowedAddress) {
    GrpcClient client =
        GrpcClient.client(
            probe.vertx(),
            new GrpcClientOptions()
                .setMaxMessageSize(MESSAGE_BYTES_MAX)
                .setTransportOptions(transport()));
    probe.onFinish(() -> client.close());
    client
        .request(probe.pin(allowedAddress).socketAddress())
        .onSuccess(this::send)
        .onFailure(probe::fail);
  }

  private HttpClientOptions transport() {
    CheckTlsSettings tls = spec.tls();
    HttpClientOptions options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setHttp2MaxPoolSize(1)
            .setConnectTimeout(probe.timeoutMillis())
            .setTracingPolicy(TracingPolicy.IGNORE);
    if (tls != null) {
      ClientTls.configure(options, tls, probe.timeoutMillis());
      options.setUseAlpn(true).setVerifyHost(tls.verify());
    }
    return options;
  }

  private void send(GrpcClientRequest<Buffer, Buffer> request) {
    probe.setStage("waiting for the response");
    request.serviceName(HEALTH).methodName("Check");
    request.exceptionHandler(probe::fail);
    request.response().onSuccess(this::onResponse).onFailure(probe::fail);
    request.end(Buffer.buffer(encodeRequest(spec.service()))).onFailure(probe::fail);
  }

  private void onResponse(GrpcClientResponse<Buffer, Buffer> response) {
    response.exceptionHandler(probe::fail);
    response.errorHandler(
        error -> probe.finish(ProbeResult.critical("gRPC error " + error.name())));
    response.invalidMessageHandler(probe::fail);
    response.handler(this::onMessage);
    response.endHandler(ended -> probe.finish(toResult(response)));
  }

  private void onMessage(Buffer message) {
    if (responseMessage != null) {
      probe.finish(ProbeResult.critical("the response has more than one message"));
    }
    responseMessage = message.getBytes();
  }

  private ProbeResult toResult(GrpcClientResponse<Buffer, Buffer> response) {
    GrpcStatus status = response.status();
    if (status == null) {
      return ProbeResult.critical("the response has no gRPC status");
    }
    if (status != GrpcStatus.OK) {
      String statusMessage = response.statusMessage();
      return ProbeResult.critical(
          "gRPC status "
              + status.name()
              + (statusMessage == null || statusMessage.isEmpty() ? "" : ": " + statusMessage));
    }
    try {
      int serving = responseMessage == null ? 0 : decodeStatus(responseMessage);
      String name =
          serving >= 0 && serving < STATUSES.length
              ? STATUSES[serving]
              : "unknown status " + serving;
      return serving == SERVING ? ProbeResult.passing(name) : ProbeResult.critical(name);
    } catch (IOException malformed) {
      return ProbeResult.critical("the response is not a HealthCheckResponse");
    }
  }

  /** {@code message HealthCheckRequest { string service = 1; }} */
  private static byte[] encodeRequest(String service) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      CodedOutputStream message = CodedOutputStream.newInstance(bytes);
      if (!service.isEmpty()) {
        message.writeString(FIELD_NUMBER, service);
      }
      message.flush();
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    return bytes.toByteArray();
  }

  /** {@code message HealthCheckResponse { ServingStatus status = 1; }} */
  private static int decodeStatus(byte[] bytes) throws IOException {
    CodedInputStream message = CodedInputStream.newInstance(bytes);
    int status = 0;
    for (int tag = message.readTag(); tag != 0; tag = message.readTag()) {
      if (tag == (FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT)) {
        status = message.readEnum();
      } else if (!message.skipField(tag)) {
        throw new IOException("Invalid protobuf field.");
      }
    }
    return status;
  }
}
