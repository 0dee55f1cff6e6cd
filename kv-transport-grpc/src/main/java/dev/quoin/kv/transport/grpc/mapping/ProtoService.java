package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import dev.quoin.kv.transport.grpc.v1.KvProto;
import dev.quoin.kv.transport.grpc.v1.PeerProto;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import java.util.Collection;

/** Builds a service's gRPC descriptors from its {@code .proto} file, so the two cannot diverge. */
public final class ProtoService {
  public static final ProtoService KV = new ProtoService(KvProto.getDescriptor(), "Kv");
  public static final ProtoService PEER = new ProtoService(PeerProto.getDescriptor(), "Peer");

  private final ServiceDescriptor service;

  private ProtoService(FileDescriptor file, String name) {
    this.service = file.findServiceByName(name);
  }

  public String name() {
    return service.getFullName();
  }

  /** Returns the descriptor of a method, given the default instances of its message types. */
  public <Q extends Message, A extends Message> io.grpc.MethodDescriptor<Q, A> method(
      String method, Q request, A response) {
    MethodDescriptor described = service.findMethodByName(method);
    return io.grpc.MethodDescriptor.<Q, A>newBuilder()
        .setType(type(described))
        .setFullMethodName(io.grpc.MethodDescriptor.generateFullMethodName(name(), method))
        .setRequestMarshaller(new RequestMarshaller<>(request))
        .setResponseMarshaller(ProtoUtils.marshaller(response))
        .build();
  }

  /** Returns the service descriptor, including the schema for the reflection service. */
  public io.grpc.ServiceDescriptor describe(
      Collection<? extends io.grpc.MethodDescriptor<?, ?>> methods) {
    io.grpc.ServiceDescriptor.Builder builder =
        io.grpc.ServiceDescriptor.newBuilder(name()).setSchemaDescriptor(new Schema());
    methods.forEach(builder::addMethod);
    return builder.build();
  }

  private static MethodType type(MethodDescriptor method) {
    if (method.isClientStreaming()) {
      return method.isServerStreaming() ? MethodType.BIDI_STREAMING : MethodType.CLIENT_STREAMING;
    }
    return method.isServerStreaming() ? MethodType.SERVER_STREAMING : MethodType.UNARY;
  }

  private final class Schema
      implements ProtoFileDescriptorSupplier, ProtoServiceDescriptorSupplier {
    @Override
    public FileDescriptor getFileDescriptor() {
      return service.getFile();
    }

    @Override
    public ServiceDescriptor getServiceDescriptor() {
      return service;
    }
  }
}
