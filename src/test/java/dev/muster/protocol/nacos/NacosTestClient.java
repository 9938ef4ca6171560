package dev.muster.protocol.nacos;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.arc.Arc;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A minimal gRPC client. Unlike the real one, it never reconnects or acknowledges on its own. */
public final class NacosTestClient implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 30;

  private final ManagedChannel channel;
  private final StreamObserver<byte[]> stream;
  private final String namespace;
  private final String token;
  private final BlockingQueue<Optional<JsonNode>> pushes = new LinkedBlockingQueue<>();

  public NacosTestClient(String namespace, String token, String clientId) {
    this(InsecureChannelCredentials.create(), namespace, token, clientId);
  }

  public NacosTestClient(ChannelCredentials tls, String namespace, String token, String clientId) {
    this(Arc.container().instance(NacosServer.class).get().port(), tls, namespace, token, clientId);
  }

  /** Connects to a server in another process. */
  public NacosTestClient(int port, String namespace) {
    this(port, namespace, "", "test");
  }

  public NacosTestClient(int port, String namespace, String token, String clientId) {
    this(port, InsecureChannelCredentials.create(), namespace, token, clientId);
  }

  private NacosTestClient(
      int port, ChannelCredentials tls, String namespace, String token, String clientId) {
    this.namespace = namespace;
    this.token = token;
    channel = Grpc.newChannelBuilderForAddress("127.0.0.1", port, tls).directExecutor().build();
    stream =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(method("BiRequestStream/requestBiStream"), CallOptions.DEFAULT),
            new StreamObserver<>() {
              @Override
              public void onNext(byte[] message) {
                pushes.add(Optional.of(NacosPayload.decode(Buffer.buffer(message)).body()));
              }

              @Override
              public void onError(Throwable failure) {
                onCompleted();
              }

              @Override
              public void onCompleted() {
                pushes.add(Optional.empty());
              }
            });
    stream.onNext(
        encode(
            "ConnectionSetupRequest",
            Map.of("abilityTable", Map.of(), "labels", Map.of("app_muster.client", clientId))));
    assertTrue(nextPush().orElseThrow().has("abilityTable"));
  }

  public JsonNode request(String type, Map<String, ?> fields) {
    return send(encode(type + "Request", fields));
  }

  JsonNode send(byte[] message) {
    return NacosPayload.decode(
            Buffer.buffer(
                ClientCalls.blockingUnaryCall(
                    channel,
                    method("Request/request"),
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                    message)))
        .body();
  }

  /** Waits for the next push. Returns nothing once the server has closed the connection. */
  public Optional<JsonNode> nextPush() {
    try {
      return Objects.requireNonNull(
          pushes.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "No push arrived.");
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  public void acknowledge(JsonNode push) {
    stream.onNext(
        encode(
            "NotifySubscriberResponse",
            Map.of("requestId", push.get("requestId"), "resultCode", 200)));
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private byte[] encode(String type, Map<String, ?> fields) {
    Map<String, Object> body = new HashMap<>(fields);
    body.put("namespace", namespace);
    ByteString metadata =
        text(3, type)
            .concat(NacosPayload.message(7, text(1, "accessToken").concat(text(2, token))));
    return NacosPayload.message(2, metadata)
        .concat(NacosPayload.message(3, text(2, io.vertx.core.json.Json.encode(body))))
        .toByteArray();
  }

  private static ByteString text(int field, String value) {
    return NacosPayload.message(field, ByteString.copyFromUtf8(value));
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    var bytes =
        new MethodDescriptor.Marshaller<byte[]>() {
          @Override
          public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
          }

          @Override
          public byte[] parse(InputStream message) {
            try {
              return message.readAllBytes();
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          }
        };
    return MethodDescriptor.newBuilder(bytes, bytes)
        .setType(MethodDescriptor.MethodType.UNKNOWN)
        .setFullMethodName(name)
        .build();
  }
}
