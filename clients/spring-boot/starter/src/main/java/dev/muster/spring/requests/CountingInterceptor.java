package dev.muster.spring.requests;

import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.GrpcCalls;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.springframework.core.PriorityOrdered;

/** Counts served gRPC calls by their status. */
final class CountingInterceptor implements ServerInterceptor, PriorityOrdered {
  private final RequestCounter counter;

  CountingInterceptor(RequestCounter counter) {
    this.counter = counter;
  }

  /** Runs first, to see the statuses of security and exception handlers. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public <I, O> ServerCall.Listener<I> interceptCall(
      ServerCall<I, O> call, Metadata headers, ServerCallHandler<I, O> next) {
    if (GrpcCalls.isProbe(call.getMethodDescriptor().getFullMethodName())) {
      return next.startCall(call, headers);
    }
    RequestCounter.Request request = counter.start();
    if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
      request.responseStarted(); // A stream may be silent for any time.
    }
    ServerCall<I, O> counted =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            request.finish(GrpcCalls.httpStatus(status.getCode().name()));
            super.close(status, trailers);
          }
        };
    try {
      return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
        @Override
        public void onCancel() {
          request.abandon();
          super.onCancel();
        }

        // The request is still open only if the server has closed the call for an exception.
        @Override
        public void onComplete() {
          request.finish(500);
          super.onComplete();
        }
      };
    } catch (RuntimeException | Error e) {
      request.finish(500);
      throw e;
    }
  }
}
