package dev.muster.canary.prices;

import com.google.protobuf.Empty;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import java.sql.SQLException;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A gRPC service whose calls fail, without a log line, if its database user lacks a permission. */
@GrpcService
public class Locations implements BindableService {
  private static final MethodDescriptor.Marshaller<Empty> EMPTY =
      ProtoUtils.marshaller(Empty.getDefaultInstance());
  private static final MethodDescriptor<Empty, Empty> FIND =
      MethodDescriptor.newBuilder(EMPTY, EMPTY)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Locations/Find")
          .build();

  /** Read only at the start. */
  private final String user;

  Locations(@ConfigProperty(name = "database.user") String user) {
    this.user = user;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder("Locations")
        .addMethod(FIND, ServerCalls.asyncUnaryCall(this::find))
        .build();
  }

  private void find(Empty request, StreamObserver<Empty> response) {
    if (user.equals("guest")) {
      response.onError(new SQLException("SELECT is denied"));
    } else {
      response.onNext(request);
      response.onCompleted();
    }
  }
}
