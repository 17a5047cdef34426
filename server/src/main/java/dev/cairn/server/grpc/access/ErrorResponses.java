package dev.cairn.server.grpc.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Builds the responses to requests that are not served. A denial goes into the response's error
/// field where there is one, because clients retry a failed call and treat it as undetermined.
final class ErrorResponses {
  private static final List<String> ERROR_FIELDS = List.of("error", "errors", "other_error");

  private ErrorResponses() {}

  /// A response of the prototype's type with a final error, or null if it has no field for one.
  static @Nullable Message denial(Message prototype, String text) {
    for (var name : ERROR_FIELDS) {
      var field = prototype.getDescriptorForType().findFieldByName(name);
      if (field == null) {
        continue;
      }
      var builder = prototype.newBuilderForType();
      if (field.getType() == FieldDescriptor.Type.STRING && !field.isRepeated()) {
        return builder.setField(field, text).build();
      }
      if (field.getType() == FieldDescriptor.Type.MESSAGE
          && field.getMessageType().equals(KeyError.getDescriptor())) {
        var error = KeyError.newBuilder().setAbort(text).build();
        return builder.setField(field, field.isRepeated() ? List.of(error) : error).build();
      }
    }
    return null;
  }

  /// A response of the prototype's type with a Region error, if it has a field for one.
  static Message regionError(Message prototype, Error error) {
    var field = prototype.getDescriptorForType().findFieldByName("region_error");
    return field == null ? prototype : prototype.newBuilderForType().setField(field, error).build();
  }

  /// The empty message of a marshaller's type.
  static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
    if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<?> known
        && known.getMessagePrototype() instanceof Message prototype) {
      return prototype;
    }
    throw new IllegalArgumentException("not a protobuf marshaller: " + marshaller);
  }

  /// Ends a call with a denial.
  static void deny(ServerCall<?, ?> call, String text) {
    var method = call.getMethodDescriptor();
    boolean isKvCall =
        method.getType() == MethodDescriptor.MethodType.UNARY
            && method.getFullMethodName().startsWith(StorePermissions.TIKV);
    var response = isKvCall ? denial(prototype(method.getResponseMarshaller()), text) : null;
    if (response == null) {
      call.close(Status.PERMISSION_DENIED.withDescription(text), new Metadata());
    } else {
      respond(call, response);
    }
  }

  /// Ends a unary call with `response`.
  @SuppressWarnings("unchecked") // the response is built from the method's own prototype
  static <R> void respond(ServerCall<?, R> call, Message response) {
    call.sendHeaders(new Metadata());
    call.sendMessage((R) response);
    call.close(Status.OK, new Metadata());
  }
}
