package dev.muster.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.StringValue;
import dev.muster.client.CountingContract;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A gRPC service that ends each call with the status that its request names. */
final class Statuses implements BindableService {
  private static final MethodDescriptor.Marshaller<StringValue> TEXT =
      ProtoUtils.marshaller(StringValue.getDefaultInstance());
  private static final MethodDescriptor<StringValue, StringValue> METHOD =
      MethodDescriptor.newBuilder(TEXT, TEXT)
          .setFullMethodName("Statuses/End")
          .setType(MethodDescriptor.MethodType.UNARY)
          .build();

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder("Statuses")
        .addMethod(METHOD, ServerCalls.asyncUnaryCall(Statuses::end))
        .build();
  }

  private static void end(StringValue code, StreamObserver<StringValue> response) {
    switch (code.getValue()) {
      case "OK" -> {
        response.onNext(code);
        response.onCompleted();
      }
      case "UNKNOWN" -> throw new IllegalStateException("expected");
      default -> response.onError(Status.Code.valueOf(code.getValue()).toStatus().asException());
    }
  }

  static void assertCounted(Channel channel, CountingContract counts) throws InterruptedException {
    for (var status :
        new TreeMap<>(Map.of("OK", 200, "NOT_FOUND", 400, "INTERNAL", 500, "UNKNOWN", 500))
            .entrySet()) {
      assertEquals(status.getKey(), call(channel, status.getKey()));
      counts.expect(status.getKey(), status.getValue());
    }
  }

  private static String call(Channel channel, String code) {
    try {
      return ClientCalls.blockingUnaryCall(
              channel,
              METHOD,
              CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
              StringValue.of(code))
          .getValue();
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode().name();
    }
  }
}
