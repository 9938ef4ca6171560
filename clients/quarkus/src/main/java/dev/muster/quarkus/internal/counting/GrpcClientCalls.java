package dev.muster.quarkus.internal.counting;

import dev.muster.client.RequestCounter;
import dev.muster.client.SourceCounter;
import dev.muster.client.internal.framework.GrpcCalls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quarkus.grpc.GlobalInterceptor;
import jakarta.enterprise.inject.Typed;

/** Counts outgoing gRPC calls by their service. A build step makes it a bean if gRPC is present. */
@GlobalInterceptor
@Typed(GrpcClientCalls.class) // The application may inject its own interceptor by the interface.
public final class GrpcClientCalls implements ClientInterceptor {
  @Override
  public <I, O> ClientCall<I, O> interceptCall(
      MethodDescriptor<I, O> method, CallOptions options, Channel next) {
    ClientCall<I, O> call = next.newCall(method, options);
    RequestCounter counter = Counting.counter();
    String service = method.getServiceName();
    if (counter == null || service == null || GrpcCalls.isProbe(method.getFullMethodName())) {
      return call;
    }
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<O> listener, Metadata headers) {
        SourceCounter.Call counted = counter.sources().startCall(service);
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                // Cancelling is the normal way to end a stream. For a single response, it is a
                // timeout.
                if (status.getCode() != Status.Code.CANCELLED
                    || method.getType().serverSendsOneMessage()) {
                  counted.finish(GrpcCalls.httpStatus(status.getCode().name()));
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
