package dev.cairn.compat.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Lists what a generated `kvproto` class is generated from: fields, enum values or RPC methods.
/// These determine its wire format.
final class KvprotoListing {
  private KvprotoListing() {}

  /// One word per member; none for a class without a descriptor.
  static List<String> members(String className) throws ReflectiveOperationException {
    var out = new ArrayList<String>();
    var type = Class.forName(className);
    if (type.isInterface()) {
      return out;
    }
    boolean isService = className.endsWith("Grpc") && type.getSuperclass() == Object.class;
    switch (type.getDeclaredMethod(isService ? "getServiceDescriptor" : "getDescriptor")
        .invoke(null)) {
      case Descriptor message -> addMessage("", message, out);
      case EnumDescriptor values -> addEnum("", values, out);
      case FileDescriptor file -> out.add(file.getName());
      case ServiceDescriptor service -> addService(service, out);
      default -> throw new IllegalStateException("unknown kind of descriptor in " + className);
    }
    return out;
  }

  private static void addMessage(String prefix, Descriptor message, List<String> out) {
    out.add(prefix + "message");
    for (var field : message.getFields()) {
      var oneof = field.getContainingOneof();
      out.add(
          "%s%s=%d:%s%s%s"
              .formatted(
                  prefix,
                  field.getName(),
                  field.getNumber(),
                  typeOf(field),
                  field.isRepeated() ? "[]" : "",
                  oneof == null ? "" : "@" + oneof.getName()));
    }
    message
        .getNestedTypes()
        .forEach(nested -> addMessage(prefix + nested.getName() + ".", nested, out));
    message.getEnumTypes().forEach(nested -> addEnum(prefix + nested.getName() + ".", nested, out));
  }

  private static String typeOf(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> field.getMessageType().getFullName();
      case ENUM -> field.getEnumType().getFullName();
      default -> field.getType().name().toLowerCase(Locale.ROOT);
    };
  }

  private static void addEnum(String prefix, EnumDescriptor values, List<String> out) {
    values
        .getValues()
        .forEach(value -> out.add(prefix + value.getName() + "=" + value.getNumber()));
  }

  private static void addService(ServiceDescriptor service, List<String> out) {
    out.add(service.getName());
    var schema =
        (ProtoServiceDescriptorSupplier) Objects.requireNonNull(service.getSchemaDescriptor());
    for (var method : schema.getServiceDescriptor().getMethods()) {
      out.add(
          "%s(%s%s):%s%s"
              .formatted(
                  method.getName(),
                  method.getInputType().getFullName(),
                  method.isClientStreaming() ? "*" : "",
                  method.getOutputType().getFullName(),
                  method.isServerStreaming() ? "*" : ""));
    }
  }
}
