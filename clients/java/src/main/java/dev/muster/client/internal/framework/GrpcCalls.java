package dev.muster.client.internal.framework;

import org.jspecify.annotations.Nullable;

/** The rules by which gRPC calls are counted. */
public final class GrpcCalls {
  private GrpcCalls() {}

  /** Returns whether an HTTP request is a gRPC call, which has status 200 even if it fails. */
  public static boolean isGrpc(@Nullable String contentType) {
    return contentType != null && contentType.startsWith("application/grpc");
  }

  /** Returns whether a method belongs to the health or reflection service. */
  public static boolean isProbe(String fullMethodName) {
    return fullMethodName.startsWith("grpc.health.")
        || fullMethodName.startsWith("grpc.reflection.");
  }

  /** Returns an HTTP status of the class that corresponds to a gRPC status code. */
  public static int httpStatus(String code) {
    return switch (code) {
      case "OK" -> 200;
      case "UNKNOWN",
          "DEADLINE_EXCEEDED",
          "UNIMPLEMENTED",
          "INTERNAL",
          "UNAVAILABLE",
          "DATA_LOSS" ->
          500;
      default -> 400;
    };
  }
}
